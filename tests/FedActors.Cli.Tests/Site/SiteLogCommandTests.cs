using System.Text.Json;
using FedActors.Cli.Failures;
using FedActors.Cli.Site;
using FedActors.Core;
using FedActors.Sites.Records;
using Microsoft.VisualBasic.FileIO;
using static FedActors.Cli.Tests.Site.SiteCommandTests;
using static FedActors.Cli.Tests.Site.TestSite;

namespace FedActors.Cli.Tests.Site;

public sealed class SiteLogCommandTests
{
    [Fact]
    public void The_log_shows_the_values_that_left_and_its_damaged_lines()
    {
        using var site = new TestSite();
        site.Log(Release(0, "heart", "column sums",
            """{"rows":120,"columns":[{"name":"age","mean":61.5},{"name":"ward","words":["icu","Säugling"]}]}"""));
        File.AppendAllText(SiteLog.PathIn(site.State), "{\"time\":\"2020-");
        site.Log(Release(2, "heart", "an update") with { Kind = "update", Round = 3, Bytes = 88, Masked = true });

        CliOutcome shown = site.Run("log");
        Assert.Equal("""
            2020-03-01 09:00:00 UTC  left the site  heart: column sums (column-sums)
                rows: 120
                columns:
                  name: age; mean: 61.5
                  name: ward; words: [icu, Säugling]
            2020-03-01 09:00:00 UTC  damaged        this line of the log cannot be read
            2020-03-01 09:02:00 UTC  left the site  heart: an update (update, round 3, 88 bytes, masked)

            """, shown.Output);
        Says(shown.Errors, "1 line of", "cannot be read");
    }

    [Theory]
    [InlineData("", "a b c d")]
    [InlineData("--run heart", "a b d")]
    [InlineData("--since 2020-03-01T10:02+01:00", "c d")]
    [InlineData("--run heart --last 2", "b d")]
    [InlineData("--since 1d", "")]
    public void Filters_choose_entries_and_a_run_includes_its_statistics(string filters, string expected)
    {
        using var site = new TestSite();
        site.Log(Release(0, "heart", "a"), Release(1, "heart.columns-1", "b"), Release(2, "heart-2", "c"),
            Release(3, "heart", "d"));
        JsonElement told =
            JsonElement.Parse(site.Run(["log", "--json", .. filters.Split(' ', StringSplitOptions.RemoveEmptyEntries)]).Output);
        Assert.Equal(expected,
            string.Join(' ', told.GetProperty("entries").EnumerateArray().Select(entry => entry.GetProperty("summary"))));
    }

    [Fact]
    public void A_mistyped_run_or_time_does_not_read_as_an_empty_log()
    {
        using var site = new TestSite();
        site.Log(Release(0, "heart", "a"));
        Says(site.Run("log", "--run", "hart").Errors, "no run named 'hart'", "Runs in the log: heart.");
        Assert.Throws<UsageException>(() => SiteLogCommand.TimeOf("01/03/2020", Start));
        Assert.Equal(Start.AddMinutes(-90), SiteLogCommand.TimeOf("90m", Start));
    }

    [Fact]
    public void The_newest_entries_of_a_long_log_are_those_at_the_end_of_all()
    {
        using var site = new TestSite();
        var random = new Random(28);
        site.Log(Enumerable.Range(0, 3000)
            .Select(i => Release(i, random.Next(20) == 0 ? "lung" : "heart", $"{i} {new string('x', random.Next(2000))}")));
        foreach (int minute in Enumerable.Range(0, 30))
        {
            site.Approvals.Decide(Request("lung"), Verdict.Approved, "weber", null, Start.AddMinutes(100 * minute));
        }

        foreach ((string? run, int last) in new (string?, int)[] { (null, 1), (null, 70), (null, 900), ("lung", 10),
            ("lung", 40), ("lung", 900) })
        {
            var all = new SiteLogQuery { Run = run };
            Assert.Equal(all.Read(site.State).TakeLast(last), (all with { Last = last }).Read(site.State));
        }
    }

    [Fact]
    public void The_CSV_file_has_every_field_and_no_formula()
    {
        using var site = new TestSite();
        site.Log(Release(0, "=1+1", " @SUM(A1), \"so\"", """{"mean":-1.5,"ward":"Säugling"}""") with
        {
            DataSet = "+icu", Round = 3, Decision = "-x", Bytes = 88, Digest = "ab12", Masked = false,
            Project = "heart", By = "anna", Noise = ReleaseNoise.None, Contents = ["sums", "counts"],
        });

        Says(site.Run("log", "--csv", "left.csv").Output, "Wrote 1 entry");
        using var table = new TextFieldParser(Path.Combine(site.Kit, "left.csv")) { Delimiters = [","], TrimWhiteSpace = false };
        Assert.Equal(typeof(SiteLogEntry).GetProperties().Select(field => field.Name.ToLowerInvariant()).Order(),
            table.ReadFields()!.Select(name => name.Replace("_", "", StringComparison.Ordinal)).Order());
        string[] expected =
        [
            "2020-03-01T09:00:00.0000000Z", "release", "column-sums", "'=1+1", "'+icu", "3", "'-x", "' @SUM(A1), \"so\"", "88",
            "ab12", "false",
            """{"mean":-1.5,"ward":"Säugling"}""", "heart", "anna", "none", "sums; counts",
        ];
        Assert.Equal(expected, table.ReadFields());
        Assert.True(table.EndOfData);
    }

    [Fact]
    public void An_export_never_replaces_the_log()
    {
        using var site = new TestSite();
        site.Log(Release(0, "heart", "a"));
        Assert.Equal(ExitCode.Usage, site.Run("log", "--csv", SiteLog.PathIn(site.State)).Code);
        Assert.Equal("a", Assert.Single(SiteLog.Read(site.State)).Summary);
    }
}
