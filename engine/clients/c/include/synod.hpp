// The Synod client for C++17. It adds ownership, std::function and exceptions to synod.h, which
// documents the behaviour.
#ifndef SYNOD_HPP
#define SYNOD_HPP

#include "synod.h"

#include <algorithm>
#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace synod
{

using std::chrono::milliseconds;

class error : public std::runtime_error
{
public:
    error(int code, const char *message) : std::runtime_error(message), code_(code) {}

    /// Returns a value of synod_code.
    int code() const noexcept { return code_; }

private:
    int code_;
};

inline std::string_view payload(const synod_reply_t &reply)
{
    return {static_cast<const char *>(reply.data), reply.length};
}

inline std::string_view payload(const synod_message_t &message)
{
    return {static_cast<const char *>(message.data), message.length};
}

/// These replace `user` and the callbacks in synod_options_t. If one throws, the poll still runs
/// the others, and then throws the first exception. A destructor discards it.
struct handlers {
    std::function<void(const synod_reply_t &)> on_reply;
    std::function<void(const synod_reply_t &)> on_late_reply;
    std::function<void(const synod_message_t &)> on_message;
    std::function<void(int64_t first, int64_t count)> on_lost;
    std::function<int(const char *host, sockaddr_storage *addresses, int capacity)> resolve;
};

namespace detail
{

// Connects the C callbacks to the handlers, and keeps exceptions out of the C frames.
class dispatcher
{
public:
    explicit dispatcher(handlers functions) : handlers_(std::move(functions)) {}

    synod_options_t bind(synod_options_t options)
    {
        options.user = this;
        bind<&handlers::on_reply>(options.on_reply);
        bind<&handlers::on_late_reply>(options.on_late_reply);
        bind<&handlers::on_message>(options.on_message);
        bind<&handlers::on_lost>(options.on_lost);
        bind<&handlers::resolve>(options.resolve);
        return options;
    }

    void rethrow()
    {
        if (thrown_)
            std::rethrow_exception(std::exchange(thrown_, nullptr));
    }

private:
    static const synod_reply_t &adapt(const synod_reply_t *reply) { return *reply; }
    static const synod_message_t &adapt(const synod_message_t *message) { return *message; }
    template <class T> static T adapt(T argument) { return argument; }

    template <auto Handler, class Result, class... Args>
    void bind(Result (*&callback)(void *, Args...))
    {
        callback = nullptr;
        if (handlers_.*Handler)
            callback = call<Handler, Result, Args...>;
    }

    template <auto Handler, class Result, class... Args>
    static Result call(void *user, Args... args) noexcept
    {
        auto &self = *static_cast<dispatcher *>(user);
        try {
            return (self.handlers_.*Handler)(adapt(args)...);
        } catch (...) {
            if (!self.thrown_)
                self.thrown_ = std::current_exception();
            return static_cast<Result>(-1);
        }
    }

    handlers handlers_;
    std::exception_ptr thrown_;
};

// Owns a handle and its dispatcher. Both stay in place if their owner is moved.
template <class T, void (*Close)(T *)> struct state : dispatcher {
    using dispatcher::dispatcher;
    ~state() { Close(handle); }
    T *handle = nullptr;
};

inline int to_int(milliseconds time)
{
    return static_cast<int>(std::clamp<milliseconds::rep>(time.count(), -1, INT32_MAX));
}

// A deadline that has already passed must not turn into no deadline.
inline uint32_t to_timeout(milliseconds time)
{
    return time.count() < 0 ? 1 : static_cast<uint32_t>(to_int(time));
}

} // namespace detail

/// A client, whose destructor ends the session. A request returns false if the window is full, and
/// throws synod::error for any other failure. A timeout of zero means none for a command, and
/// query_timeout_ms for a query.
class client
{
public:
    client(const synod_options_t &options, handlers functions)
        : state_(std::make_unique<state>(std::move(functions)))
    {
        synod_options_t bound = state_->bind(options);
        synod_error_t failure;
        if (synod_client_open(&state_->handle, &bound, &failure) < 0)
            throw error(failure.code, failure.message);
    }

    [[nodiscard]] bool command(std::string_view data, uint64_t tag = 0, milliseconds timeout = {})
    {
        return is_accepted(synod_client_command(get(), data.data(), data.size(), tag,
                                                detail::to_timeout(timeout)));
    }

    /// Encodes a command in place. `encode(char *buffer, size_t capacity)` returns its length.
    template <class Encode>
    [[nodiscard]] bool claim(size_t capacity, Encode &&encode, uint64_t tag = 0,
                             milliseconds timeout = {})
    {
        void *buffer;
        if (!is_accepted(synod_client_claim(get(), capacity, &buffer)))
            return false;
        size_t length = encode(static_cast<char *>(buffer), capacity);
        return is_accepted(synod_client_commit(get(), length, tag, detail::to_timeout(timeout)));
    }

    [[nodiscard]] bool query(synod_consistency_t consistency, std::string_view data,
                             uint64_t tag = 0, milliseconds timeout = {})
    {
        return is_accepted(synod_client_query(get(), consistency, data.data(), data.size(), tag,
                                              detail::to_timeout(timeout)));
    }

    [[nodiscard]] bool stale_query(int64_t min_instance, std::string_view data, uint64_t tag = 0,
                                   milliseconds timeout = {})
    {
        return is_accepted(synod_client_stale_query(get(), min_instance, data.data(), data.size(),
                                                    tag, detail::to_timeout(timeout)));
    }

    int poll() { return polled(synod_client_poll(get())); }

    int wait(milliseconds timeout = milliseconds(-1))
    {
        return polled(synod_client_wait(get(), detail::to_int(timeout)));
    }

    void interest(synod_interest_t &result) { synod_client_interest(get(), &result); }
    synod_status_t status() const { return synod_client_status(get()); }
    const char *problem() const { return synod_client_problem(get()); }
    synod_client_t *get() const noexcept { return state_->handle; }

    std::string token() const
    {
        char text[SYNOD_TOKEN_SIZE];
        synod_client_token(get(), text);
        return text;
    }

    /// Leaves the session for another client, and returns its token. This consumes the client.
    std::string detach() &&
    {
        char text[SYNOD_TOKEN_SIZE];
        synod_client_detach(get(), text);
        state_->handle = nullptr;
        return text;
    }

private:
    using state = detail::state<synod_client_t, synod_client_close>;

    bool is_accepted(int result) const { return result != SYNOD_E_FULL && check(result) == 0; }

    int polled(int result)
    {
        state_->rethrow();
        return check(result);
    }

    int check(int result) const
    {
        bool has_stopped = result == SYNOD_E_REFUSED || result == SYNOD_E_SESSION_ENDED;
        if (result < 0)
            throw error(result, has_stopped ? problem() : synod_strerror(result));
        return result;
    }

    std::unique_ptr<state> state_;
};

/// A subscriber of the event feed.
class feed
{
public:
    feed(const synod_options_t &options, int64_t from, handlers functions)
        : feed(options, 0, from, std::move(functions))
    {
    }

    /// Continues at the saved results of history() and next().
    feed(const synod_options_t &options, int64_t history, int64_t from, handlers functions)
        : state_(std::make_unique<state>(std::move(functions)))
    {
        synod_options_t bound = state_->bind(options);
        synod_error_t failure;
        if (synod_feed_resume(&state_->handle, &bound, history, from, &failure) < 0)
            throw error(failure.code, failure.message);
    }

    int poll() { return polled(synod_feed_poll(get())); }

    int wait(milliseconds timeout = milliseconds(-1))
    {
        return polled(synod_feed_wait(get(), detail::to_int(timeout)));
    }

    void interest(synod_interest_t &result) { synod_feed_interest(get(), &result); }
    int64_t next() const { return synod_feed_next(get()); }
    int64_t history() const { return synod_feed_history(get()); }
    int64_t last_safe(int64_t *id = nullptr) const { return synod_feed_last_safe(get(), id); }
    const char *problem() const { return synod_feed_problem(get()); }
    synod_feed_t *get() const noexcept { return state_->handle; }

private:
    using state = detail::state<synod_feed_t, synod_feed_close>;

    int polled(int result)
    {
        state_->rethrow();
        if (result < 0)
            throw error(result, result == SYNOD_E_INVALID ? synod_strerror(result) : problem());
        return result;
    }

    std::unique_ptr<state> state_;
};

} // namespace synod

#endif
