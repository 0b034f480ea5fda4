#include "parse.h"

#include <stdio.h>

#define TOKEN_PREFIX "synod1-"
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

static bool is_space(char c)
{
    return c == ' ' || (c >= '\t' && c <= '\r');
}

static struct span take(struct span *text, size_t length)
{
    struct span head = {text->data, length};
    *text = (struct span){text->data + length, text->length - length};
    return head;
}

static struct span trim(struct span text)
{
    while (text.length > 0 && is_space(text.data[0]))
        take(&text, 1);
    while (text.length > 0 && is_space(text.data[text.length - 1]))
        text.length--;
    return text;
}

static bool contains(struct span text, char c)
{
    return memchr(text.data, c, text.length) != NULL;
}

/* Removes the text through the first separator, or all of it, and returns what preceded that. */
static struct span split(struct span *text, char separator)
{
    const char *found = memchr(text->data, separator, text->length);
    struct span head = take(text, found ? (size_t)(found - text->data) : text->length);
    take(text, found ? 1 : 0);
    return trim(head);
}

/* Files that were joined can have a byte order mark on any line. */
static struct span take_line(struct span *text)
{
    size_t mark = strlen(BYTE_ORDER_MARK);
    if (text->length >= mark && memcmp(text->data, BYTE_ORDER_MARK, mark) == 0)
        take(text, mark);
    return split(text, '\n');
}

static bool parse_number(struct span text, unsigned base, uint64_t max, uint64_t *value)
{
    static const char digits[] = "0123456789abcdef";
    *value = 0;
    for (size_t i = 0; i < text.length; i++) {
        const char *digit = memchr(digits, text.data[i], base);
        if (!digit || *value > (max - (uint64_t)(digit - digits)) / base)
            return false;
        *value = *value * base + (uint64_t)(digit - digits);
    }
    return text.length > 0;
}

static bool parse_int64(struct span text, int64_t *value)
{
    bool is_negative = text.length > 0 && text.data[0] == '-';
    uint64_t magnitude;
    take(&text, is_negative);
    if (!parse_number(text, 10, (uint64_t)INT64_MAX + is_negative, &magnitude))
        return false;
    *value = (int64_t)(is_negative ? -magnitude : magnitude);
    return true;
}

static bool parse_address(struct span text, struct member *member)
{
    bool is_bracketed = text.length > 0 && text.data[0] == '[';
    take(&text, is_bracketed);
    struct span host = split(&text, is_bracketed ? ']' : ':');
    if (is_bracketed && split(&text, ':').length > 0)
        return false;
    for (size_t i = 0; i < host.length; i++)
        if (host.data[i] <= ' ' || host.data[i] > '~')
            return false;
    uint64_t port;
    if (host.length == 0 || host.length >= sizeof member->host ||
        !parse_number(text, 10, UINT16_MAX, &port) || port == 0)
        return false;
    memcpy(member->host, host.data, host.length);
    member->host[host.length] = '\0';
    member->port = (uint16_t)port;
    return true;
}

bool synod_parse_member(struct span *list, struct member *member)
{
    struct span entry = split(list, ',');
    uint64_t id = 0;
    if (contains(entry, '=') && !parse_number(split(&entry, '='), 10, UINT16_MAX, &id))
        return false;
    struct span address = split(&entry, '/');
    member->id = (uint16_t)id;
    member->may_lead = entry.length == 0 || span_is(entry, "server") || span_is(entry, "proposer");
    member->has_state = !span_is(entry, "witness");
    return parse_address(address, member);
}

const char *synod_parse_properties(struct span text, struct properties *properties)
{
    struct span cluster_id = span_of("");
    *properties = (struct properties){0};
    if (contains(text, '\0')) /* UTF-16 has this byte in every ASCII character. */
        return "the file is not UTF-8 text, so save it as UTF-8";
    while (text.length > 0) {
        struct span value = take_line(&text);
        struct span name = split(&value, '='); /* That of a comment matches nothing. */
        if (span_is(name, "cluster.id"))
            cluster_id = trim(value);
        else if (span_is(name, "members"))
            properties->members = trim(value);
        else if (span_is(name, "tls.certificate.file"))
            properties->certificate_file = trim(value);
        else if (span_is(name, "tls.key.file"))
            properties->key_file = trim(value);
        else if (span_is(name, "tls.ca.file"))
            properties->ca_file = trim(value);
    }
    if (!parse_int64(cluster_id, &properties->cluster_id))
        return "cluster.id is missing or is not a number";
    int files = (properties->certificate_file.length > 0) + (properties->key_file.length > 0) +
                (properties->ca_file.length > 0);
    if (files != 0 && files != 3)
        return "TLS needs all of tls.certificate.file, tls.key.file and tls.ca.file";
    return NULL;
}

bool synod_parse_token(struct span text, struct token *token)
{
    uint64_t parts[5];
    if (text.length != SYNOD_TOKEN_SIZE - 1 ||
        !span_is(take(&text, strlen(TOKEN_PREFIX)), TOKEN_PREFIX))
        return false;
    for (int i = 0; i < 5; i++)
        if (!parse_number(take(&text, MIN(text.length, 16)), 16, UINT64_MAX, &parts[i]))
            return false;
    *token = (struct token){(int64_t)parts[0], (int64_t)parts[1], (int64_t)parts[2],
                            (int64_t)parts[3], (uint32_t)parts[4]};
    return token->session_id != 0;
}

void synod_format_token(const struct token *token, char text[SYNOD_TOKEN_SIZE])
{
    snprintf(text, SYNOD_TOKEN_SIZE,
             TOKEN_PREFIX "%016" PRIx64 "%016" PRIx64 "%016" PRIx64 "%016" PRIx64 "%08" PRIx32,
             (uint64_t)token->cluster_id, (uint64_t)token->client_id, (uint64_t)token->nonce,
             (uint64_t)token->session_id, token->generation);
}
