#include "fake.h"

#include "parse.h"

static void parses_members(void)
{
    struct span list = span_of("1=a:9/witness, 2=[fd00::1]:65535/observer ,balancer:80");
    struct member member;
    CHECK(synod_parse_member(&list, &member) && member.id == 1 && !member.has_state);
    CHECK(synod_parse_member(&list, &member) && strcmp(member.host, "fd00::1") == 0);
    CHECK(member.port == 65535 && member.has_state && !member.may_lead);
    CHECK(synod_parse_member(&list, &member) && member.id == 0 && member.may_lead);
    CHECK(list.length == 0);

    const char *invalid[] = {"a",     "a:",    ":1",       "a:0",  "a:65536",
                             "x=a:1", "[::1]", "[::1]x:1", "a b:1"};
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        list = span_of(invalid[i]);
        CHECK(!synod_parse_member(&list, &member));
    }
}

static void parses_properties(void)
{
    struct properties properties;
    CHECK(!synod_parse_properties(
        span_of(" cluster.id = -9223372036854775808\r\n\n#members=x\nother\nmembers = 1=a:1 "),
        &properties));
    CHECK(properties.cluster_id == INT64_MIN && span_is(properties.members, "1=a:1"));
    CHECK(synod_parse_properties(span_of("cluster.id=9223372036854775808"), &properties));
    CHECK(synod_parse_properties(span_of("members=a:1"), &properties));
    CHECK(synod_parse_properties(span_of("cluster.id=1\ntls.key.file=k"), &properties));
}

static void reads_properties_as_windows_saves_them(void)
{
    struct properties properties;
    CHECK(!synod_parse_properties(span_of("\357\273\277cluster.id=7\r\n\357\273\277members=a:1"),
                                  &properties));
    CHECK(properties.cluster_id == 7 && span_is(properties.members, "a:1"));
    CHECK(strstr(synod_parse_properties((struct span){"\377\376c\0l\0", 6}, &properties), "UTF-8"));
}

static void parses_the_token_that_it_formats(void)
{
    struct token token = {7, -1, 2, 9, UINT32_MAX}, parsed;
    char text[SYNOD_TOKEN_SIZE];
    synod_format_token(&token, text);
    CHECK(strcmp(text, "synod1-0000000000000007ffffffffffffffff0000000000000002"
                       "0000000000000009ffffffff") == 0);
    CHECK(synod_parse_token(span_of(text), &parsed));
    CHECK(parsed.client_id == -1 && parsed.session_id == 9 && parsed.generation == UINT32_MAX);
    text[10] = 'g';
    CHECK(!synod_parse_token(span_of(text), &parsed));
}

int main(void)
{
    parses_members();
    parses_properties();
    reads_properties_as_windows_saves_them();
    parses_the_token_that_it_formats();
}
