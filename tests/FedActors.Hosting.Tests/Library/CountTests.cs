using System.Globalization;
using System.Text.RegularExpressions;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Compares the counts of the result, its findings, the rounds' lines and the report.</summary>
public sealed class CountTests : LibraryTest
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task All_screens_count_the_same_late_updates_and_missed_rounds(int seed)
    {
        var random = new Random(seed);
        Site[] sites = [.. Enumerable.Range(0, 5).Select(site => Site.From($"site{site}", Patient.Draw(site, 600)))];
        sites[3] = sites[3].SlowerBy(random.Next(3000, 6000));
        sites[4] = sites[4].DropsOut(random.Next(3, 6));
        Job job = Job.Classify("Outcome", ModelType.Dense).With("training.automatic", false).With("run.late", "carry")
            with { Rounds = 14, Seed = seed, Masked = false };

        RunResult result = await SimulateAsync(job, sites);

        string page = File.ReadAllText(result.SaveReport(PathOf("report"), Cancellation));
        string[][] rounds = [.. File.ReadLines(PathOf("report/rounds.csv")).Select(line => line.Split(','))];
        int Read(Round round, string column) =>
            int.Parse(rounds[round.Number][Array.IndexOf(rounds[0], column)], CultureInfo.InvariantCulture);
        Assert.Contains(result.Rounds, round => Read(round, "carried") > 0);
        Assert.All(result.Rounds, round =>
        {
            (int own, int late, int asked) = (Read(round, "counted"), Read(round, "carried"), Read(round, "asked"));
            Assert.InRange(own, 1, asked);
            string carried = late > 0 ? $", plus {late} late" : "";
            Assert.Matches($"^round {round.Number}: {own} updates? of {asked}{carried}, training loss", $"{round}");
        });
        Assert.All(result.Sites, site =>
        {
            int counted = result.Rounds.Count(round => round.Contributors.Contains(site.Name));
            string missed = $"{result.Rounds.Count - counted}";
            Assert.Equal((counted, missed), (site.RoundsCounted, $"{site.RoundsMissed}"));
            Assert.Equal([missed, missed], ReadCells(page, site.Name, "missed"));
        });
        Assert.Contains(result.Findings, finding => finding.Message.StartsWith("site4 ", StringComparison.Ordinal)
            && finding.Message.Contains($"missed {result.Sites[4].RoundsMissed} of 14 rounds, because it was absent"));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(8, false)]
    [InlineData(8, true)]
    public async Task A_newcomer_joins_in_the_first_round_that_asks_it(int round, bool isMasked)
    {
        Site[] sites = [.. Patient.DrawSites(), Site.From("west", Patient.Draw(7)).Joins(round)];

        RunResult result = await SimulateAsync(Mortality with { Rounds = 10, Masked = isMasked }, sites);

        SiteParticipation west = result.Sites.Single(site => site.Name == "west");
        Assert.Equal(round, result.Rounds.First(each => each.Contributors.Contains("west")).Number);
        Assert.Equal(("joined", round), (Assert.Single(west.Incidents).Kind, west.Incidents[0].FirstRound));
        Assert.Equal((11 - round, 0), (west.RoundsCounted, west.RoundsMissed));
    }

    [Theory]
    [InlineData(0.02)]
    [InlineData(0.5)]
    [InlineData(0.98)]
    public async Task A_site_that_dies_at_any_moment_is_a_dropout_of_the_first_round_that_lacks_it(double share)
    {
        Site[] sites = [.. Patient.DrawSites(), Site.From("west", Patient.Draw(7)).With("node.emulate.overhead", "2s")];
        Job job = Mortality with { Rounds = 12, Masked = false, Deadline = TimeSpan.FromSeconds(30) };
        RunResult calm = await SimulateAsync(job, sites);
        TimeSpan start = calm.Rounds.Take(2).Aggregate(TimeSpan.Zero, (sum, round) => sum + round.Duration);
        sites[1] = sites[1].DropsOut(start + (share * calm.Round(3).Duration));

        RunResult result = await SimulateAsync(job, sites);

        SiteParticipation south = result.Sites.Single(site => site.Name == "south");
        int first = result.Rounds.First(round => !round.Contributors.Contains("south")).Number;
        Assert.Equal(first, Assert.Single(result.Rounds, round => round.Dropouts.Contains("south")).Number);
        Assert.Equal(("dropout", first), (Assert.Single(south.Incidents).Kind, south.Incidents[0].FirstRound));
        Assert.Equal(13 - first, south.RoundsMissed);
    }

    /// <summary>Returns a site's cell from each table of the page that has the column.</summary>
    private static IEnumerable<string> ReadCells(string page, string site, string column) =>
        from table in Regex.Matches(page, "<table>.*?</table>", RegexOptions.Singleline)
        let rows = table.Value.Split("<tr>").Skip(1)
            .Select(row => Regex.Matches(row, "<t[hd]>(.*?)</t[hd]>").Select(cell => cell.Groups[1].Value).ToArray()).ToArray()
        from row in rows
        where rows[0].Contains(column) && row[0] == site
        select row[Array.IndexOf(rows[0], column)];
}
