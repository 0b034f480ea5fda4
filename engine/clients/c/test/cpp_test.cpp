#include "fake.h"

#include <synod.hpp>

#include <vector>

static synod_options_t options()
{
    synod_options_t result{};
    result.members = "127.0.0.1:1";
    result.cluster_id = FAKE_CLUSTER_ID;
    result.window = 2;
    return result;
}

template <class Exception, class Action> static bool throws(Action action)
{
    try {
        action();
        return false;
    } catch (const Exception &) {
        return true;
    }
}

static void admit(synod::client &client)
{
    client.poll();
    fake_cluster(fake_peer(1), 1, "1=127.0.0.1:1");
    fake_connected(fake_peer(1), 0);
    for (int i = 0; i < 3; i++)
        client.poll();
    CHECK(client.status().is_connected);
}

static void survives_a_move_and_a_handler_that_throws()
{
    fake_reset();
    std::vector<uint64_t> tags;
    synod::handlers handlers;
    handlers.on_reply = [&](const synod_reply_t &reply) {
        tags.push_back(reply.tag);
        throw std::out_of_range(std::string(synod::payload(reply)));
    };
    {
        synod::client original(options(), handlers);
        synod::client client = std::move(original);
        admit(client);
        CHECK(client.command("a", 1) && client.command("b", 2) && !client.command("c", 3));
        fake_reply(fake_peer(1), 0, 1);
        fake_reply(fake_peer(1), 0, 2);
        CHECK(throws<std::out_of_range>([&] { client.poll(); }));
        CHECK(client.poll() == 0 && client.command("d", 4));
        CHECK(throws<synod::error>([&] { return client.command(std::string(101, 'x')); }));
    }
    CHECK((tags == std::vector<uint64_t>{1, 2, 4}) && !fake_peer(1));
}

static void detaches()
{
    fake_reset();
    synod::client client(options(), {});
    admit(client);
    std::string token = client.token();
    CHECK(!token.empty() && std::move(client).detach() == token && !fake_peer(1));
}

static void delivers_events_until_some_are_lost()
{
    fake_reset();
    std::string events;
    synod::handlers handlers;
    handlers.on_message = [&](const synod_message_t &event) { events += synod::payload(event); };
    synod::feed feed(options(), 1, handlers);
    feed.poll();
    fake_welcome(fake_peer(1), 1);
    fake_frame(fake_peer(1), 7005, 5, "4s", int64_t{1}, "1=127.0.0.1:1");
    fake_frame(fake_peer(1), 7005, 6, "88s", int64_t{1}, int64_t{0}, "one");
    fake_frame(fake_peer(1), 7005, 7, "8", int64_t{5});
    CHECK(throws<synod::error>([&] {
        for (int i = 0; i < 10; i++)
            feed.poll();
    }));
    CHECK(events == "one" && feed.next() == 2 && feed.history() == 5);
}

int main()
{
    survives_a_move_and_a_handler_that_throws();
    detaches();
    delivers_events_until_some_are_lost();
    CHECK(throws<synod::error>([] { synod::client(synod_options_t{}, {}); }));
}
