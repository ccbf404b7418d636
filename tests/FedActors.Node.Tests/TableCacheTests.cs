using System.Text.Json;
using Contracts;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using FedActors.Data.Streams;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

public sealed class TableCacheTests : IDisposable
{
    private static readonly string[] Columns = ["id", "age", "days", "died", "arm", "zip", "grade", "dose"];

    private readonly TemporaryDirectory _directory = new();
    private readonly SiteLog _record = new(Stream.Null);
    private readonly SiteContext _site;

    public TableCacheTests()
    {
        File.WriteAllLines(Table, [string.Join(',', Columns), .. Enumerable.Range(1, 100).Select(row =>
            $"{row},{40 + (row % 37)},{row * 7 % 90},{row % 2},{(row % 3 == 0 ? "drug" : "none at all")},0{1000 + (row % 9)},"
            + $"{(row % 8 == 0 ? "high" : row % 11)},{row % 30} {(row % 2 == 0 ? "mg" : "ml")}")]);
        File.WriteAllText(_directory["node.conf"], """
            node { seeds = ["https://localhost:1"], state = state, policy.permissions = [expressions] }
            data { source = csv, csv { file = table.csv, label = died } }
            """);
        _site = new(NodeProgram.Read(_directory["node.conf"], []), "", _record, new(NullLogger.Instance), HasTrainer: false);
    }

    private string Table => _directory["table.csv"];

    private long Reads => _site.Tables.Open(Table)!.Reads;

    public void Dispose()
    {
        _record.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData(MaskedSites.Glm)]
    [InlineData("model.kind = trees")]
    [InlineData(MaskedSites.Glm + ", data.where = \"age > 50\"")]
    [InlineData("analysis { kind = glm, family = gaussian, formula = \"days ~ x + I(age > 60)\" }, data.derive.x = \"age^2\"")]
    public void The_same_question_parses_nothing_again(string question)
    {
        Assert.NotEqual(0, ReadsFor(question));
        Assert.Equal(0, ReadsFor(question));
    }

    [Fact]
    public void Another_question_parses_only_columns_that_are_new()
    {
        ReadsFor(MaskedSites.Glm);
        Assert.Equal(0, ReadsFor("analysis { kind = glm, family = gaussian, formula = \"age ~ arm\" }"));
        Assert.Equal(1, ReadsFor("analysis { kind = glm, family = gaussian, formula = \"age ~ died\" }"));
    }

    [Fact]
    public void A_file_rewritten_with_the_same_length_and_time_gives_new_rows_and_leaves_an_open_run_its_own()
    {
        using SiteRows open = SiteRows.OpenForStudy(_site.Options.Federation.Data, DataRequest.None, [], cache: _site.Tables);
        (string before, DateTime time) = (Read(_site.Tables, null, ["arm"]), File.GetLastWriteTimeUtc(Table));
        File.WriteAllText(Table, File.ReadAllText(Table).Replace("1,41,7,1,", "1,99,7,1,", StringComparison.Ordinal));
        File.SetLastWriteTimeUtc(Table, time);
        Assert.NotEqual(before, Read(_site.Tables, null, ["arm"]));
        Assert.Equal(Read(null, null, ["age"]), Read(_site.Tables, null, ["age"]));
        Assert.Equal(41, new ValueReader(open.Table, [(open.Table.Profile.Find("age")!, null)]).Run()[0].Values[0]);
    }

    [Theory]
    [InlineData(1 << 26), InlineData(200_000), InlineData(1000)]
    public void Concurrent_questions_get_what_a_fresh_read_gives_within_the_memory_limit(int bytesMax)
    {
        var cache = new TableCache(bytesMax);
        Parallel.For(0, 80, new() { MaxDegreeOfParallelism = 4 }, seed =>
        {
            var random = new Random(seed);
            string? where = random.GetItems([null, null, "age > 50", "age > 60", "arm = 'drug'"], 1)[0];
            string[] columns = [.. random.GetItems(Columns, 2).Distinct()], factors = columns[..(random.Next(4) / 3)];
            Assert.Equal(Read(null, where, columns, factors), Read(cache, where, columns, factors));
        });
        Assert.InRange(cache.Bytes, 0, bytesMax);
    }

    private long ReadsFor(string question)
    {
        long before = Reads;
        FederationOptions run =
            ((StudyOptions)TabularSettings.Reader.ReadText($"name = run, run.sites = [a, b, c]\n{question}", "run.conf")).ForStudyOf(3);
        using SiteRun part = new RunReview(_site, "", NullLogger.Instance).Examine("run", RunDescription.Of(run));
        Assert.True(part.IsAccepted, part.Refusal?.ForSite);
        return Reads - before;
    }

    private string Read(TableCache? cache, string? where, string[] columns, params string[] factors)
    {
        using SiteRows rows = SiteRows.OpenForStudy(
            _site.Options.Federation.Data.WithFactors(factors), new() { Where = where }, columns, cache: cache);
        ValueColumn[] values = new ValueReader(rows.Table, [.. columns.Select(name => rows.Table.Profile.Find(name)!)
            .Where(column => column.Doubt is null).Select(column => (column, (IReadOnlyList<string>?)null))]).Run();
        return JsonSerializer.Serialize(new
        {
            rows.Table.Profile, rows.Fingerprints, rows.Notes,
            Values = values.Select(column => string.Join(' ', column.Values.ToArray())),
        });
    }
}
