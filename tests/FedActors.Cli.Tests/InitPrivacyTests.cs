using System.Text;
using System.Text.RegularExpressions;
using FedActors.Cli.Processes;

namespace FedActors.Cli.Tests;

/// <summary>Tests <c>init --epsilon</c>, and what other private runs are told before they spend anything.</summary>
public sealed class InitPrivacyTests : IDisposable
{
    private const string Init = "init --to study a=a.csv b=b.csv c=c.csv", Private = $"{Init} --label paid --epsilon 3";
    private const string Confirmed = $"{Private} --confirm-public";

    private readonly WorkDirectory _directory = new();

    public InitPrivacyTests()
    {
        foreach (string site in (string[])["a", "b", "c"])
        {
            File.WriteAllLines(_directory[$"{site}.csv"], Draw(site, 1500));
        }

        File.WriteAllText(_directory["net.py"], "import fedactors\n");
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Names_from_the_files_are_listed_in_one_step_and_used_only_once_confirmed()
    {
        File.AppendAllText(_directory["a.csv"], "x1,2024-01-01,7654321.5,Atlantis,yes\n");

        CliOutcome asked = Try(Private);

        Assert.Equal(2, asked.Code);
        Assert.Matches("(?s)paid: no, yes\n  town: Köln, Ulm\n  columns of numbers: income\n.*--confirm-public", asked.Errors);
        Assert.Contains("\"opened\" is skipped: a private run cannot read dates", asked.Errors);
        Assert.False(Directory.Exists(_directory["study"]));

        Assert.Contains("whatever the other sites do", Run(Confirmed).Output);
        Assert.DoesNotMatch("Atlantis|7654321|1500|4501|bounds", File.ReadAllText(_directory["study/run.conf"]));
    }

    [Fact]
    public void What_an_exact_run_would_notice_is_said_before_the_budget_is_spent()
    {
        File.WriteAllLines(_directory["c.csv"], Draw("c", 1500).Select(line => line.Replace("town", "city")));
        Assert.Matches("(?s)same \"customer_id\".*data.csv.group.*\"city\" is skipped",
            Try($"{Private} --set data.csv.group=null").Errors);

        File.WriteAllLines(
            _directory["c.csv"], Draw("c", 1500).Select(line => line.Replace(",yes", ",settled").Replace(",no", ",open")));
        Assert.Contains("--distinct-classes", Try(Confirmed).Errors);
        Assert.False(Directory.Exists(_directory["study"]));
        Run($"{Confirmed} --distinct-classes");
    }

    [Theory]
    [InlineData(Confirmed, 40)]
    [InlineData(Confirmed, 8)]
    [InlineData($"{Init} --label paid", 8)]
    [InlineData($"{Init} --label paid --model trees --set data.where=\"`ref`in('qa1','qb1','qc1')\"", 40)]
    public void Codes_stay_at_the_sites_until_the_advice_is_followed(string command, int people)
    {
        foreach (string site in (string[])["a", "b", "c"])
        {
            File.WriteAllLines(_directory[$"{site}.csv"], Draw(site, 1500)
                .Select((line, row) => row == 0 ? $"ref,{line}" : $"q{site}{row % people},{line}"));
        }

        CliOutcome guessed = Run(command);

        Assert.Matches("(?s)are withheld.*\n  ref: .*data.csv.categorical\\+=\"ref\"", guessed.Output + guessed.Errors);
        Assert.Contains("town: ", FindPublicNames(guessed));
        Assert.DoesNotContain("qa1", FindPublicNames(guessed));
        Assert.DoesNotContain("qa2", File.ReadAllText(_directory["study/run.conf"]));
        CliOutcome allowed = Run($"{command.Replace("study", "declared")} --set data.csv.categorical+=ref");
        Assert.Contains("qa1", FindPublicNames(allowed));
    }

    [Fact]
    public void Codes_that_only_the_comparison_finds_are_withheld_from_later_runs_too()
    {
        foreach (string site in (string[])["a", "b", "c"])
        {
            File.WriteAllLines(_directory[$"{site}.csv"], Draw(site, 400)
                .Select((line, row) => row == 0 ? $"ref,{line}" : $"q{site}{row % 8},{line}"));
        }

        Run($"{Init} --label paid");

        Assert.Contains("shared-values = { \"ref\" = []", File.ReadAllText(_directory["study/kits/b/node.conf"]));
    }

    [Fact]
    public void Declared_names_need_no_confirmation() => Assert.Equal(
        "", Run($"{Private} --set person-privacy.numbers=[income] --set person-privacy.levels.paid=[no,yes]").Errors);

    [Theory]
    [InlineData($"{Init} --label paid --epsilon 0", "a positive number")]
    [InlineData($"{Init} --label paid --epsilon 1000", "expected 0.02 to 100")]
    [InlineData($"{Private} --model net.py", "cannot protect your own network")]
    [InlineData($"{Private} --horizon 7d", "cannot protect a forecast")]
    [InlineData($"{Init} --analysis cox --formula Surv(income,paid)~town --epsilon 3", "cannot protect a Cox model")]
    [InlineData($"{Private} --set person-privacy.epsilon=1", "both set the budget")]
    [InlineData($"{Confirmed} --set node.example-privacy.epsilon-max=2", "exceeds the sites' budget of 2")]
    [InlineData($"{Confirmed} --set person-privacy.levels.paid=[ill,well]", "would spend its budget on noise")]
    [InlineData($"{Confirmed} --set data.time-column=opened", "Remove data.time-column")]
    [InlineData($"{Private} --set person-privacy.numbers=[income]", "person-privacy.levels.\"paid\" = [FIRST, SECOND]")]
    [InlineData($"{Init} --label income --epsilon 3", "--regression")]
    [InlineData($"{Init} --label paid --confirm-public", "applies only with --epsilon")]
    [InlineData($"{Init} --label paid --set privacy.epsilon=3", "the run would not be private")]
    [InlineData($"{Init} --label paid --set training.example-privacy.clip-norm=2", "the run would not be private")]
    public void A_run_that_cannot_work_is_refused_and_nothing_is_written(string command, string expected)
    {
        CliOutcome init = Try(command);

        Assert.NotEqual(0, init.Code);
        Assert.Contains(expected, init.Errors);
        Assert.False(Directory.Exists(_directory["study"]));
    }

    [Theory]
    [InlineData(
        $"{Init} --label paid --epsilon 0.1 --confirm-public", "drown the signal: the sites have 2,250 people.*share the noise")]
    [InlineData($"{Confirmed} --set training.learning-rate=0.5", "learning-rate has no effect with person-privacy")]
    [InlineData(
        $"{Init} --label paid --set privacy.mechanism=central --set privacy.epsilon=3", "With 3 sites in a round.*--epsilon")]
    [InlineData(
        $"{Init} --label paid --set training.example-privacy.noise-multiplier=2 "
            + "--set data.schema={label=paid,classes=[no,yes],columns=[{name=income,kind=number}]}",
        "predict will refuse the model")]
    public void A_run_that_will_disappoint_is_told_so_beforehand(string command, string warning) =>
        Assert.Matches($"warning: .*{warning}", Try(command).Errors);

    [Fact]
    public void Client_level_noise_that_ruins_a_run_is_named_as_the_cause()
    {
        const string Schema = "{label=paid,classes=[no,yes],columns=[{name=income,kind=number,mean=50,deviation=20}]}";
        Run($"{Init} --label paid --model mlp --set privacy.mechanism=central --set privacy.epsilon=3 "
            + $"--set data.schema={Schema}");

        Assert.Contains("the cause is the privacy noise", Try("simulate study").Errors);
    }

    [Fact]
    public void Sites_that_share_the_noise_state_how_many_may_collude_and_groups_are_people()
    {
        string said = Run($"{Confirmed} --set node.policy.colluders=1 --set data.csv.group=customer_id").Output;

        Assert.Contains("the same \"customer_id\" count as one person", said);
        Assert.All([said, Run("simulate study").Output.ReplaceLineEndings(" ")], text =>
            Assert.Matches("omitting +one +person's +rows.*help +of +1 +site", text));
    }

    [Theory]
    [InlineData("--analysis describe", "income")]
    [InlineData("--analysis glm --family binomial --formula paid~income", "odds ratio")]
    [InlineData("--label income --regression --model trees", "RMSE")]
    public void Analyses_and_trees_need_no_bounds(string job, string expected)
    {
        Run($"{Init} {job} --epsilon 8 --confirm-public");

        Assert.Matches($"(?s)epsilon 8.*{expected}", Run("simulate study").Output);
    }

    [Fact]
    public void A_site_s_encoding_and_decimal_comma_go_into_its_own_settings()
    {
        File.WriteAllLines(
            _directory["b.csv"], Draw("b", 1500).Select(line => line.Replace(',', ';').Replace('.', ',')), Encoding.Latin1);

        CliOutcome unstated = Try(Confirmed), init = Run($"{Confirmed} --set-at b:data.csv.encoding=windows-1252");

        Assert.Matches("b.csv: line 2 has bytes .* data.csv.encoding", unstated.Errors);
        Assert.DoesNotContain("count as missing", init.Errors);
        string own = File.ReadAllText(_directory["study/kits/b/node.conf"]);
        Assert.Matches("encoding ?= ?\"?windows-1252", own);
        Assert.Contains("decimal = \",\"", own);
        Assert.DoesNotContain("encoding", File.ReadAllText(_directory["study/kits/a/node.conf"]));
    }

    private static string FindPublicNames(CliOutcome init) => Regex.Match(init.Output, "names public:\n(  .*\n)+").Value;

    private static IEnumerable<string> Draw(string site, int rows)
    {
        var random = new Random(site[0]);
        yield return "customer_id,opened,income,town,paid";
        for (int row = 0; row < rows; row++)
        {
            double income = 10 + (80 * random.NextDouble());
            yield return FormattableString.Invariant(
                $"{site}-{row / 2:0000},2024-03-{1 + (row % 28):00},{income:0.0##},{(row % 3 == 0 ? "Köln" : "Ulm")},")
                + (income + random.Next(-30, 30) > 50 ? "yes" : "no");
        }
    }

    private CliOutcome Try(string command) => CliProcess.Run(_directory.Path, command.Split(' '));

    private CliOutcome Run(string command)
    {
        CliOutcome outcome = Try(command);
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome;
    }
}
