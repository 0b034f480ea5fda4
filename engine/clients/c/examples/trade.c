/* Offers 100 shares of ACME at 100.00 on the example exchange. Usage: trade-c CLIENT_DIRECTORY */
#include <synod.h>

#include "exchange/newOrder.h"
#include "exchange/result.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#define ACME INT64_C(0x20202020454d4341) /* "ACME    " as a little-endian integer */
#define PRICE_SCALE 10000

/* Encodes the order directly in the client's buffer. */
static int send_order(synod_client_t *client)
{
    size_t length = exchange_messageHeader_encoded_length() + exchange_newOrder_sbe_block_length();
    void *buffer;
    int result = synod_client_claim(client, length, &buffer);
    if (result < 0)
        return result;

    char id[40] = "";
    snprintf(id, sizeof id, "c-%jd", (intmax_t)time(NULL));
    struct exchange_messageHeader header;
    struct exchange_newOrder order;
    exchange_newOrder_wrap_and_apply_header(&order, memset(buffer, 0, length), 0, length, &header);
    exchange_newOrder_put_clientOrderId(&order, id);
    exchange_newOrder_set_symbol(&order, ACME);
    exchange_newOrder_set_side(&order, exchange_side_SELL);
    exchange_newOrder_set_price(&order, 100 * PRICE_SCALE);
    exchange_newOrder_set_quantity(&order, 100);
    exchange_newOrder_set_orderType(&order, exchange_orderType_LIMIT);
    exchange_newOrder_set_timeInForce(&order, exchange_timeInForce_GTC);
    return synod_client_commit(client, length, 0, 30000);
}

static void on_reply(void *is_accepted, const synod_reply_t *reply)
{
    struct exchange_result result;
    enum exchange_reason reason = exchange_reason_MALFORMED;
    if (reply->status != SYNOD_OK) {
        fprintf(stderr, "%s: %.*s\n", synod_strerror(reply->status), (int)reply->length,
                (const char *)reply->data);
    } else if (exchange_result_wrap_for_decode(
                   &result, (char *)reply->data, exchange_messageHeader_encoded_length(),
                   exchange_result_sbe_block_length(), exchange_result_sbe_schema_version(),
                   reply->length) &&
               exchange_result_reason(&result, &reason) && reason == exchange_reason_NONE) {
        printf("order %" PRId64 ": sold %" PRId64 ", offering %" PRId64 "\n",
               exchange_result_orderId(&result), exchange_result_filledQuantity(&result),
               exchange_result_leavesQuantity(&result));
        *(bool *)is_accepted = true;
    } else {
        fprintf(stderr, "the exchange rejected the order with reason %d of exchange.xml\n", reason);
    }
}

int main(int argc, char **argv)
{
    if (argc != 2) {
        fprintf(stderr, "usage: %s CLIENT_DIRECTORY\n", argv[0]);
        return 2;
    }
    bool is_accepted = false;
    synod_options_t options = {.directory = argv[1], .on_reply = on_reply, .user = &is_accepted};
    synod_client_t *client;
    synod_error_t error;
    if (synod_client_open(&client, &options, &error) < 0) {
        fprintf(stderr, "%s\n", error.message);
        return 1;
    }
    int result = send_order(client);
    if (result < 0)
        fprintf(stderr, "%s\n", synod_strerror(result));
    while (synod_client_status(client).pending > 0)
        synod_client_wait(client, -1);
    synod_client_close(client);
    return is_accepted ? 0 : 1;
}
