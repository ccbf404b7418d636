using Contracts;
using FedActors.Core;
using FedActors.Data.Sources;
using FedActors.Data.Values;
using FedActors.Sites.Recognition;

namespace FedActors.Node.Tests;

/// <summary>Each export is read by a node that has started again.</summary>
public sealed class RowRecordTests : IDisposable
{
    private const int CellMin = 5;
    private const string Key = "data.table.id.role = row-key";

    private readonly TemporaryDirectory _directory = new();
    private readonly Random _random = new(1);

    private string State => _directory["state"];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("sorted"), InlineData("stamped"), InlineData("aged"), InlineData("birthdays"), InlineData("balances")]
    [InlineData("corrected"), InlineData("reformatted"), InlineData("wider"), InlineData("narrower"), InlineData("numbered")]
    [InlineData("sorted stamped aged balances corrected reformatted wider numbered")]
    public void Rows_keep_their_ids_among_new_ones(string changes)
    {
        Row[] rows = Draw(500), next = [.. Draw(60), .. rows[1..]];
        ulong[] before = Read(rows).Ids;

        RecognisedRows after = Read(next, changes);

        ulong[] ids = changes.Contains("sorted", StringComparison.Ordinal) ? [.. Enumerable.Reverse(after.Ids)] : after.Ids;
        Assert.Equal(before[1..], ids[60..]);
        Assert.Empty(ids[..60].Intersect(before));
        Assert.False(after.IsUnrecognised);
    }

    [Fact]
    public void An_unchanged_table_is_no_revision_and_its_ids_are_the_fingerprints_of_earlier_releases()
    {
        Row[] rows = [.. Draw(50).SelectMany(row => new[] { row, row })];

        (RecognisedRows first, RecognisedRows second) = (Read(rows), Read(rows));

        using SiteRows source = Open("");
        Assert.Equal((1, 1), (first.Revision, second.Revision));
        Assert.Equal(source.Fingerprints, second.Ids);
    }

    [Fact]
    public void Rows_return_after_a_damaged_export()
    {
        Row[] rows = Draw(400);
        RecognisedRows first = Read(rows);
        Train(first, "january", rows.Length);

        RecognisedRows foreign = Read(Draw(400));
        RecognisedRows third = Read(rows, "aged");

        Assert.True(foreign.IsUnrecognised);
        Assert.Equal(0, CountUnseen(foreign, "january"));
        Assert.Equal(first.Ids, third.Ids);
        Assert.Equal(rows.Length / 2, CountUnseen(third, "january"));
    }

    [Fact]
    public void A_key_identifies_rows_whose_other_cells_have_all_changed()
    {
        Row[] rows = Draw(200);
        ulong[] before = Read(rows, "keyed", Key).Ids;

        RecognisedRows after = Read([.. Draw(200).Zip(rows, (row, old) => row with { Id = old.Id })], "keyed sorted", Key);

        Assert.Equal(before, Enumerable.Reverse(after.Ids));
    }

    [Fact]
    public void A_row_number_that_is_declared_as_the_key_gives_way_to_the_other_columns()
    {
        Row[] rows = [.. Draw(200).Select((row, at) => row with { Id = at })];
        ulong[] before = Read(rows, "keyed", Key).Ids;

        RecognisedRows after = Read([.. Enumerable.Reverse(rows).Select((row, at) => row with { Id = at })], "keyed", Key);

        Assert.True(after.IsKeyUnstable);
        Assert.Equal(before, Enumerable.Reverse(after.Ids));
    }

    [Theory]
    [InlineData(7, "line 12: the row key \"id\" repeats that of line 9")]
    [InlineData(null, "line 12: the row key \"id\" is empty")]
    public void A_faulty_key_is_named_at_the_site_only(int? id, string problem)
    {
        Row[] rows = [.. Draw(20).Select((row, at) => row with { Id = at == 10 ? id : at })];

        DataRequestException error = Assert.Throws<DataRequestException>(() => Read(rows, "keyed", Key));

        Assert.Contains(problem, error.Message, StringComparison.Ordinal);
        Assert.DoesNotMatch("[0-9\"]", error.ForOperator);
    }

    [Fact]
    public void A_row_that_resembles_a_missing_one_counts_as_seen()
    {
        Row[] rows = Draw(100);
        Train(Read(rows), "january", rows.Length);

        Row[] fresh = Draw(10);
        RecognisedRows next = Read([.. rows[1..], rows[0] with { Age = 1, Bill = 1 }, .. fresh]);

        RowPast past = next.Recall("january", TestRowsOf.SharedSplit);
        Assert.False(past.IsUnseen(101));
        Assert.InRange(Enumerable.Range(102, 10).Count(line => past.IsUnseen(line)), 8, 10);
    }

    [Theory]
    [InlineData("", "bill", 100)]
    [InlineData("stamped aged", "age", 100)]
    [InlineData("stamped aged bill", "age", 100)]
    [InlineData("stamped aged bill", "bill", 95)]
    [InlineData("aged age", "age", 95)]
    [InlineData("birthdays", "age", 100)]
    public void A_few_corrections_in_a_column_that_the_run_reads_cost_rows(string changes, string column, int usable)
    {
        Row[] rows = Draw(100);
        Answer(Read(rows), column);
        rows[3] = changes.EndsWith("bill", StringComparison.Ordinal) ? rows[3] with { Bill = 1 } : rows[3];
        rows[3] = changes.EndsWith(" age", StringComparison.Ordinal) ? rows[3] with { Age = 1 } : rows[3];

        Assert.Equal(usable, Answer(Read(rows, changes), column).Length);
    }

    [Fact]
    public void A_correction_is_noticed_behind_a_damaged_column_and_behind_two_filters()
    {
        Row[] rows = Draw(100);
        RecognisedRows first = Read(rows);
        RowHistory history = RowHistory.In(State, CellMin);
        history.Add(first.Ids[..40], "young", changes: first.FollowColumns(["bill"], computesColumns: false));
        history.Add(first.Ids[40..], "old", changes: first.FollowColumns(["bill"], computesColumns: false));
        Read([.. rows.Select(row => row with { Bill = 100 * row.Bill })]);

        Assert.Equal(95, Answer(Read([rows[0] with { Bill = 1 }, .. rows[1..]]), "bill").Length);
    }

    [Fact]
    public void Unrecognised_rows_keep_their_number_apart_from_earlier_answers()
    {
        Answer(Read(Draw(100)), "bill");

        Assert.InRange(Answer(Read(Draw(101)), "bill").Length, 90, 95);
    }

    [Theory]
    [InlineData("", 100, 50)]
    [InlineData("aged", 91, 0)]
    public void The_ledgers_of_earlier_releases_keep_protecting(string changes, int usable, int unseen)
    {
        Row[] rows = Draw(100);
        Write(rows, "");
        using (SiteRows source = Open(""))
        {
            RowHistory.In(State, CellMin).Add(source.Fingerprints, filter: null);
        }

        RecognisedRows now = Read([.. rows, .. Draw(1)], changes);

        RowPast past = now.Recall("before", TestRowsOf.SharedSplit);
        Assert.Equal(usable, Answer(now, "bill").Length);
        Assert.Equal(unseen, Enumerable.Range(2, 50).Count(line => past.IsUnseen(line)));
        Assert.Equal(0, CountUnseen(now, "before"));
    }

    [Fact]
    public void The_sides_of_an_earlier_release_survive_a_column_that_the_table_had_gained()
    {
        Row[] rows = Draw(100);
        Side[] Recall(ulong[] ids, Side drawn) => new HoldOutHistory(State, RowHistory.In(State, CellMin))
            .Recall(ids, [.. ids.Select((_, row) => row < 10 ? drawn : Side.Training)], share: 0.1);
        Write(rows, "");
        using SiteRows narrow = Open("");
        Side[] before = Recall(narrow.Fingerprints, Side.Test);
        File.WriteAllLines(Path.Combine(State, "hold-out", "columns"), narrow.Table.Profile.Columns.Select(column => column.Name));

        Assert.Equal(before, Recall(Read(rows, "wider").Ids, Side.Training));
    }

    [Fact]
    public void A_damaged_record_is_not_taken_for_none_and_an_interrupted_write_leaves_it_whole()
    {
        Row[] rows = Draw(100);
        ulong[] before = Read(rows).Ids;
        string path = Path.Combine(State, "rows", "known");
        byte[] whole = File.ReadAllBytes(path);
        File.WriteAllBytes($"{path}.tmp", whole[..100]);

        Assert.Equal(before, Read(rows, "aged").Ids);
        foreach (int length in new[] { 0, 30, whole.Length / 2, whole.Length - 1 })
        {
            File.WriteAllBytes(path, whole[..length]);
            Assert.Throws<MalformedInputException>(() => Read(rows));
        }

        whole[whole.Length / 2] ^= 1;
        File.WriteAllBytes(path, whole);
        Assert.Throws<MalformedInputException>(() => Read(rows));
    }

    [Fact]
    public void Birthdays_in_a_narrow_table_with_balances_do_not_hide_a_new_patient()
    {
        Row[] rows = Draw(100);
        Answer(Read(rows, "narrow balances"), "bill");

        Assert.InRange(Answer(Read([.. rows, .. Draw(1)], "narrow balances birthdays"), "bill").Length, 90, 100);
    }

    [Fact]
    public void A_row_number_is_not_trusted_in_a_table_in_which_no_row_stands_out()
    {
        Row[] rows = [.. Draw(1000).Select((row, at) => row with { Id = at, Bill = row.Bill % 20 })];
        Read(rows, "narrow keyed", Key);

        Row[] sorted = [.. Enumerable.Reverse(rows).Select((row, at) => row with { Id = at })];
        Assert.True(Read(sorted, "narrow keyed", Key).IsKeyUnstable);
    }

    [Fact]
    public void A_run_on_an_unrecognised_export_has_seen_the_rows_that_return_after_it()
    {
        Row[] rows = Draw(100);
        Read(rows);
        RecognisedRows foreign = Read(Draw(110));
        Train(foreign, "february", 110);
        Answer(foreign, "bill");

        RecognisedRows back = Read([.. rows, .. Draw(11)]);

        Assert.Equal(0, Enumerable.Range(2, 100).Count(line => back.Recall("february", TestRowsOf.SharedSplit).IsUnseen(line)));
        Assert.InRange(Answer(back, "bill").Length, 100, 106);
    }

    [Fact]
    public void Most_new_rows_of_a_rolling_window_are_unseen()
    {
        Row[] rows = Draw(6000);
        Train(Read(rows), "january", rows.Length);

        RowPast past = Read([.. Draw(2000), .. rows[2000..]]).Recall("january", TestRowsOf.OtherSplit);

        Assert.InRange(Enumerable.Range(2, 2000).Count(line => past.IsUnseen(line)), 1500, 2000);
    }

    [Theory]
    [InlineData("1.5", "1,500", true), InlineData("7", "007.0", true), InlineData("0.125", "0.1250", true)]
    [InlineData("", "NA", true), InlineData("0", "", false), InlineData("1", "-1", false), InlineData("10", "1.0", false)]
    [InlineData("0.125", "1.25", false), InlineData("1", "33554433", false), InlineData("1.2.3", "1.23", false)]
    public void A_cell_has_the_code_of_its_value(string one, string other, bool isSame)
    {
        var codes = new CellCodes(secret: 1, "bill", new(null));

        Assert.Equal(isSame, codes.Encode(one) == codes.Encode(other));
    }

    [Fact]
    public void A_plain_number_has_the_code_of_its_text()
    {
        (var codes, var random) = (new CellCodes(secret: 1, "bill", new(null)), new Random(1));
        for (int trial = 0; trial < 20_000; trial++)
        {
            string text = string.Concat(Enumerable.Range(0, random.Next(1, 14)).Select(_ => Math.Max(0, random.Next(-3, 10))));
            text = random.Next(3) == 0 ? text : text.Insert(random.Next(text.Length), random.Next(2) == 0 ? "." : ",");
            text = random.Next(3) == 0 ? $"-{text}" : text;

            double number = PlainNumber.Read(ref text.PadRight(PlainNumber.Room).ToCharArray()[0], text.Length, out _);

            Assert.Equal((text, codes.Encode(text)), (text, codes.TryEncode(number)));
        }
    }

    private static void Train(RecognisedRows rows, string run, int count) => rows.Learn(
        run, [.. Enumerable.Range(2, count).Select(line => (long)line)],
        [.. Enumerable.Range(0, count).Select(row => row % 2 == 0 ? Side.Training : Side.Test)]);

    private static int CountUnseen(RecognisedRows rows, string run)
    {
        RowPast past = rows.Recall(run, TestRowsOf.OtherSplit);
        return Enumerable.Range(2, rows.Ids.Length).Count(line => past.IsUnseen(line));
    }

    private ulong[] Answer(RecognisedRows rows, string column)
    {
        RowChanges changes = rows.FollowColumns([column], computesColumns: false);
        using RowHistory.RowClaim claim = RowHistory.In(State, CellMin).Claim(rows.Ids, filter: null, changes: changes)!;
        claim.Record();
        return claim.Rows;
    }

    private Row[] Draw(int count) => [.. Enumerable.Range(0, count).Select(_ => new Row(
        _random.Next(), _random.Next(30, 90), _random.Next(180, 380) / 10m, _random.Next(1000, 9000), _random.Next(60, 160)))];

    private RecognisedRows Read(Row[] rows, string changes = "", string settings = "")
    {
        Write(rows, changes);
        using SiteRows source = Open(settings);
        return new RowRecord(State).Recognise(source.Source);
    }

    private SiteRows Open(string settings)
    {
        File.WriteAllText(_directory["node.conf"], $$"""
            node.seeds = ["https://localhost:1"], data { source = csv, csv { file = rows.csv, label = died } }
            {{settings}}
            """);
        return SiteRows.Open(NodeProgram.Read(_directory["node.conf"], []).Federation.Data, DataRequest.None);
    }

    private void Write(Row[] rows, string changes)
    {
        bool Has(string change) => changes.Split(' ').Contains(change);
        IEnumerable<(string Name, object? Cell)> ListCells(Row row, int at) =>
        [
            ("age", row.Age + (Has("aged") || (Has("birthdays") && at % 12 == 0) ? 1 : 0)),
            ("bmi", Has("reformatted") ? $"{row.Bmi:0.000}" : row.Bmi),
            ("bill", row.Bill + (Has("corrected") && at % 100 == 70 ? 9 : 0)),
            (Has("narrower") ? "" : "pressure", row.Pressure),
            ("died", row.Bill % 2),
            ("exported", Has("stamped") ? "2027-02-01" : "2027-01-01"),
            ("balance", Has("balances") ? _random.Next(9000) : row.Pressure * 7),
            ("line", Has("numbered") ? at : row.Bill % 500),
            (Has("wider") ? "weight" : "", at),
            (Has("keyed") ? "id" : "", row.Id),
        ];

        bool IsKept(string name) => Has("narrow") ? name is "age" or "bill" or "died" or "id" || Has($"{name}s") : name != "";
        var table = rows.Select((row, at) => ListCells(row, at).Where(cell => IsKept(cell.Name)).ToArray()).ToArray();
        IEnumerable<string> lines = table.Select(cells => string.Join(',', cells.Select(cell => cell.Cell)));
        File.WriteAllLines(
            _directory["rows.csv"],
            (Has("sorted") ? lines.Reverse() : lines).Prepend(string.Join(',', table[0].Select(cell => cell.Name))));
    }

    private sealed record Row(int? Id, int Age, decimal Bmi, int Bill, int Pressure);
}
