// Buys up to 60 shares of ACME at 100.00 on the example exchange. Usage: trade-cpp CLIENT_DIRECTORY
#include <synod.hpp>

#include "exchange/NewOrder.h"
#include "exchange/Result.h"

#include <cstring>
#include <iostream>

using namespace std::chrono_literals;

constexpr int64_t acme = 0x20202020454d4341; // "ACME    " as a little-endian integer
constexpr int64_t price_scale = 10000;

static size_t encode_order(char *buffer, size_t capacity)
{
    std::memset(buffer, 0, capacity);
    auto now = std::chrono::system_clock::now().time_since_epoch();
    exchange::NewOrder order;
    order.wrapAndApplyHeader(buffer, 0, capacity)
        .putClientOrderId("cpp-" + std::to_string(now.count()))
        .symbol(acme)
        .side(exchange::Side::BUY)
        .price(100 * price_scale)
        .quantity(60)
        .orderType(exchange::OrderType::LIMIT)
        .timeInForce(exchange::TimeInForce::IOC);
    return exchange::MessageHeader::encodedLength() + order.encodedLength();
}

// An exception from here leaves the client's wait().
static void on_reply(const synod_reply_t &reply)
{
    if (reply.status != SYNOD_OK)
        throw std::runtime_error(synod_strerror(reply.status) +
                                 (": " + std::string(synod::payload(reply))));
    char *data = const_cast<char *>(synod::payload(reply).data());
    exchange::MessageHeader header(data, reply.length);
    exchange::Result result;
    result.wrapForDecode(data, header.encodedLength(), header.blockLength(), header.version(),
                         reply.length);
    if (result.reason() != exchange::Reason::NONE &&
        result.reason() != exchange::Reason::NO_LIQUIDITY)
        throw std::runtime_error(exchange::Reason::c_str(result.reason()));
    std::cout << "order " << result.orderId() << ": bought " << result.filledQuantity() << '\n';
}

int main(int argc, char **argv)
try {
    if (argc != 2)
        throw std::invalid_argument("usage: trade-cpp CLIENT_DIRECTORY");
    synod_options_t options{};
    options.directory = argv[1];
    synod::handlers handlers;
    handlers.on_reply = on_reply;
    synod::client client(options, handlers);

    while (!client.claim(exchange::NewOrder::sbeBlockAndHeaderLength(), encode_order, 0, 30s))
        client.wait();
    while (client.status().pending > 0)
        client.wait();
} catch (const std::exception &e) {
    std::cerr << e.what() << '\n';
    return 1;
}
