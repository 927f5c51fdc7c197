package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.StreamSummary;
import io.stanchion.proto.admin.StreamsRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ListSelectionTest {
    private static final List<StreamSummary> STREAMS =
            IntStream.range(0, 12_000).mapToObj(ListSelectionTest::stream).toList();

    private final AdminReply.Builder reply = AdminReply.newBuilder();

    private static StreamSummary stream(int number) {
        StreamSummary.Builder stream = StreamSummary.newBuilder()
                .setName("S" + number)
                .addSubjects("Orders." + number)
                .setMessages(number);
        return (number == 7 ? stream.setLag(1) : stream).build();
    }

    private List<String> page(StreamsRequest.Builder request) throws AdminException {
        return ListSelection.of(request.build()).page(STREAMS, reply).stream()
                .map(StreamSummary::getName)
                .toList();
    }

    @Test
    void shouldSearchAndSortAllItemsBeforeItCutsThePage() throws AdminException {
        assertThat(page(StreamsRequest.newBuilder()
                        .setSearch("oRDERS.1199")
                        .setSort("messages")
                        .setDescending(true)
                        .setOffset(9)
                        .setLimit(5)))
                .containsExactly("S11990", "S1199");
        assertThat(reply.getTotal()).isEqualTo(11);
    }

    @Test
    @Timeout(10)
    void shouldSearchLettersThatAreSlowToConvertToLowerCase() throws AdminException {
        StreamSummary slow = StreamSummary.newBuilder()
                .addSubjects("İ".repeat(1_000_000) + ".End")
                .build();
        ListSelection search =
                ListSelection.of(StreamsRequest.newBuilder().setSearch(".end").build());

        assertThat(search.page(List.of(slow), reply).size()).isOne();
    }

    @Test
    void shouldSortMissingValuesLast() throws AdminException {
        StreamsRequest.Builder request =
                StreamsRequest.newBuilder().setSort("lag").setLimit(2);
        assertThat(page(request)).containsExactly("S7", "S0");
        assertThat(page(request.setDescending(true))).containsExactly("S7", "S0");
    }

    @Test
    void shouldLimitEveryPage() throws AdminException {
        assertThat(page(StreamsRequest.newBuilder().setLimit(-1))).hasSize(ChannelInventory.LIST_MAX);
        assertThat(reply.getLeftOut()).isEqualTo(2_000);
        assertThat(page(StreamsRequest.newBuilder().setOffset(-1))).isEmpty();
    }

    @Test
    void shouldNameTheFieldsThatItCanSortBy() {
        assertThatThrownBy(() -> page(StreamsRequest.newBuilder().setSort("subjects")))
                .hasMessageStartingWith("sort must be one of account, name");
    }
}
