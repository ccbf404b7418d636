namespace FedActors.Hosting.Tests.Library;

/// <summary>The sites are north, south and east, which is not the order in which a study numbers them.</summary>
public sealed class StudyScenarioTests : LibraryTest
{
    private static readonly Site[] Sites = Patient.DrawSites();

    private static readonly Job Trees = Job.Classify(nameof(Patient.Outcome), ModelType.Trees)
        .With("model.trees.count", 12).With("model.trees.depth", 3).With("run.wait-max", "2m");

    [Fact]
    public async Task A_result_says_who_came_who_went_who_trained_and_who_scored()
    {
        RunResult result = await SimulateAsync(Trees, Sites[0].DropsOut(round: 25), Sites[1], Sites[2].Joins(round: 5));

        Assert.Equal(["north", "south"], result.Round(4).Contributors);
        Assert.Equal(["north", "south", "east"], result.Round(6).Contributors);
        Assert.Equal(["north"], result.Round(25).Dropouts);
        Assert.Equal(
            ["east True True", "north True False", "south True True"],
            result.Sites.Select(site => $"{site.Name} {site.HasTrained} {site.HasScored}"));
        Assert.Contains("north", Find(result, "score-incomplete"));
    }

    [Fact]
    public async Task The_report_of_a_study_has_its_rounds_and_scores_no_site_that_is_too_small_for_test_rows()
    {
        Site tiny = Site.From("tiny", Patient.Draw(9, 4)).With("node.policy.cell-min", 5);

        RunResult result = await SimulateAsync(Trees, Sites[0], tiny, Sites[2]);

        string page = File.ReadAllText(result.SaveReport(PathOf("report"), TestContext.Current.CancellationToken));
        Assert.Contains(" test rows of 2 sites,", page);
        Assert.Equal("404 rows from 3 sites", page.Split("We analysed ")[1].Split(" with ")[0]);
        Assert.Equal(1 + result.Rounds.Count, File.ReadAllLines(PathOf("report/rounds.csv")).Length);
        Assert.Contains(",counted,", File.ReadAllText(PathOf("report/timeline.csv")));
    }

    [Fact]
    public async Task The_report_of_a_study_says_how_many_rows_took_part_throughout()
    {
        RunResult result = await SimulateAsync(Trees, Sites[0].DropsOut(round: 15), Sites[1], Sites[2]);

        string page = File.ReadAllText(result.SaveReport(PathOf("report"), TestContext.Current.CancellationToken));
        Assert.Contains("600 rows analysed at 3 sites, but only 400 rows at 2 sites took part throughout.", page);
        Assert.Contains(" with FedActors. Only 400 rows at 2 sites took part throughout.", page);
    }

    [Fact]
    public async Task The_report_of_a_network_says_how_many_rows_took_part_throughout_and_whose_rows_scored_it()
    {
        RunResult result = await SimulateAsync(Mortality with { Rounds = 6 }, Sites[0], Sites[1], Sites[2].Joins(round: 2));

        string page = File.ReadAllText(result.SaveReport(PathOf("report"), TestContext.Current.CancellationToken));
        Assert.Matches(@"<dd>3 sites<.*\d+ training rows; only \d+ training rows at 2 sites took part throughout", page);
        Assert.Matches(@"Measured on the sites&apos; \d+ test rows", page);
    }

    [Fact]
    public async Task The_report_of_a_network_counts_the_sites_that_have_trained_it()
    {
        RunResult result = await SimulateAsync(Mortality with { Rounds = 3 }, Sites[0], Sites[1], Sites[2].Joins(round: 9));

        string report = result.SaveReport(PathOf("report"), TestContext.Current.CancellationToken);
        Assert.Contains("<dt>fitted to</dt><dd>2 sites<", File.ReadAllText(report));
    }

    [Fact]
    public async Task A_straggler_is_named_and_its_time_follows_its_share_of_the_work()
    {
        // Trees with stated settings are exact, so every site does all of its work.
        Job automatic = Job.Classify(nameof(Patient.Outcome), ModelType.Trees);

        RunResult result = await SimulateAsync(automatic, Sites[0].SlowerBy(20), Sites[1], Sites[2]);

        Assert.StartsWith("north", Find(result, "site-slow"));
        Assert.Equal(["north"], result.Sites.Where(site => site.TaskShare < 1).Select(site => site.Name));
        Assert.True(result.Rounds[result.Rounds.Count / 2].Duration < 0.7 * result.Round(1).Duration);
    }

    [Fact]
    public async Task A_site_that_never_comes_is_named_and_the_run_begins_when_the_wait_expires()
    {
        Job expectsAll = Trees.With("run.members-expected", 3);

        RunResult result = await SimulateAsync(expectsAll, Sites[0].Joins(TimeSpan.FromDays(1)), Sites[1], Sites[2]);

        Assert.Equal(RunEnding.Finished, result.Ending);
        Assert.Contains("north", Find(result, "began-without"));
        Assert.Matches(@"at 1[2-9]\d(\.\d)? s", Find(result, "event-not-reached"));
    }

    [Fact]
    public async Task Without_consent_a_newcomer_is_refused_and_a_death_gives_a_partial_result()
    {
        Site[] wary = [.. Sites.Append(Site.From("west", Patient.Draw(seed: 9)))
            .Select(site => site.With("node.policy.permissions", Array.Empty<string>()))];

        RunResult result = await SimulateAsync(Trees, wary[0].DropsOut(round: 12), wary[1], wary[2], wary[3].Joins(round: 3));

        Assert.Equal(RunEnding.Partial, result.Ending);
        Assert.Contains("own-sums", Find(result, "newcomer-refused"));
        Assert.DoesNotContain(result.Rounds, round => round.Contributors.Contains("west"));
        Assert.DoesNotContain(result.Findings, finding => finding.Kind == "event-not-reached");
    }

    private static string Find(RunResult result, string kind) =>
        Assert.Single(result.Findings, each => each.Kind == kind).Message;
}
