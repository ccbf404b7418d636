using System.Text.RegularExpressions;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Core.Privacy.Accounting;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;
using FedActors.Security.Accounting;
using FedActors.Sites.Account;
using Shared.Privacy;
using static FedActors.Node.Tests.PrivateSites;

namespace FedActors.Node.Tests;

/// <summary>Changes a site's settings, table and files between runs. One person has three rows.</summary>
public sealed class SiteAccountTests : IDisposable
{
    private const string Visits = "q,50,1,1,drug\nq,51,2,0,drug\nq,52,3,0,drug\n";
    private const string ByRow = "data.csv.group=null", ByPerson = "data.csv.group=person";
    private const string Model = $"{Measured}, model {{ kind = trees, trees.count = 2 }}, data.label = died";

    private static readonly double Noise = StudyNoise.Multiplier(1, 1e-6);

    private readonly PrivateSites _sites = new("node.example-privacy.delta=1e-6");

    public SiteAccountTests() => _sites.Write(Visits);

    private static FederationOptions Training => TabularSettings.Reader.ReadText("""
        training.example-privacy.noise-multiplier = 1
        data { source = declared, label = died }
        data.schema { label = died, classes = [0, 1], columns = [{ name = age, kind = number }] }
        """, "run.conf");

    private static StudyOptions Next => Run($"{Count}, seed = 2", "next");

    public void Dispose() => _sites.Dispose();

    /// <param name="tight">From dp_accounting's PldAccountant, for a binomial mixture of Gaussians.</param>
    [Theory]
    [InlineData(3, 0.1, 30, 3, 2.9233)]
    [InlineData(1, 0.01, 500, 2, 3.3468)]
    [InlineData(1.2, 0.05, 60, 20, 82.693)]
    public void DP_SGD_costs_a_person_a_little_more_than_the_tight_bound(
        double noise, double rate, int steps, int rows, double tight) =>
        Assert.InRange(
            GroupAccountant.ComputeEpsilon([new(new PrivacyEvent.SampledGaussian(noise, rate, steps), rows)], 1e-6),
            tight, 1.25 * tight);

    [Theory]
    [InlineData(ByRow, "person", 3)]
    [InlineData(ByPerson, "Person", 1)]
    [InlineData(ByPerson, "arm", 26)]
    [InlineData(ByPerson, "days", 2)]
    public void A_charge_is_converted_by_the_table_that_paid_it(string before, string column, int factor)
    {
        _sites.Changes.AddRange([before, "data.csv.ignored=[person]"]);
        _sites.Ask(Run(Count));
        _sites.Write();

        SiteAccount account = Read($"data.csv.group={column}");

        Assert.Equal(Compose(Noise / factor), account.NoisyEpsilon!.Value, 1e-9);
        Assert.Equal(account.NoisyEpsilon, account.DataSets[0].Ledger.Spent);
    }

    [Fact]
    public void Rows_without_a_person_may_be_anybodys()
    {
        _sites.Changes.Add(ByRow);
        _sites.Write($"{Visits},60,4,0,drug\n");
        _sites.Ask(Run(Count));

        Assert.Equal(4, Assert.Single(Read(ByPerson).Charges).Factor);
    }

    [Fact]
    public void Answers_for_rows_are_not_repeated_for_people_and_use_up_their_budget()
    {
        _sites.Changes.Add(ByRow);
        _sites.Ask(Run(Count));

        Assert.Contains("another data.csv.group", Refuse(Run(Count, "again"), ByPerson));
        Assert.Contains("would exceed", Refuse(Next, ByPerson, "node.example-privacy.epsilon-max=3"));
        Assert.Null(Refuse(Next, ByPerson));
    }

    [Fact]
    public void Neither_removing_the_column_nor_naming_a_new_one_frees_the_budget()
    {
        _sites.Ask(Run(Count));

        Assert.All([Next, Training], run => Assert.Contains("set data.csv.group again", Refuse(run, ByRow)));
        Assert.Contains("no known cost", Refuse(Next, "data.csv.group=family"));
        Assert.Equal(PersonBound.Unknown, Read("data.csv.group=family").Bound);
    }

    [Fact]
    public void DP_SGD_is_declined_at_the_review_if_the_budget_is_for_several_rows_or_too_small()
    {
        Assert.Contains("protects single rows", Refuse(Training));
        Assert.Null(Refuse(Training, "node.example-privacy=null") ?? Refuse(Training, ByRow));
        Assert.Contains("would exceed", Refuse(Training, ByRow, "node.example-privacy.epsilon-max=0.1"));
    }

    [Fact]
    public void Another_name_for_a_file_gets_no_new_budget_and_a_removed_data_set_stays_in_the_account()
    {
        string file = Path.Combine(_sites.StateOfA, "..", "rows.csv").Replace('\\', '/');
        _sites.Changes.Add($"node.data-sets.Old={{ source = csv, csv {{ file = \"{file}\", group = person }} }}");
        _sites.Ask(Run($"{Count}, data.set = old"));
        _sites.Changes.Clear();

        Assert.Contains("would exceed", Refuse(Next, "node.example-privacy.epsilon-max=1.2"));
        _sites.Ask(Next);
        Assert.Equal(Compose(Noise, Noise), Read().NoisyEpsilon!.Value, 1e-9);
    }

    [Theory]
    [InlineData(ByRow, "q,50,", "q,60,", true)]
    [InlineData(ByPerson, "q,", "r,", true)]
    [InlineData(ByPerson, "q,50,", "q,60,", false)]
    [InlineData(ByRow, "q,", "q,", false)]
    public void Nobody_is_tested_after_a_change_that_may_have_moved_them_from_training(
        string unit, string old, string now, bool refuses)
    {
        _sites.Changes.Add(unit);
        (StudyOptions run, int asked) = (Run(Model), 0);

        Exception? error = Record.Exception(() => PrivateTrial.Lead(_sites.Lead(run), query =>
        {
            asked += PrivateQuery.Read(query).Survey is null ? 1 : 0;
            _sites.Write(asked > 2 ? Visits.Replace(old, now) : Visits, isFirst: asked > 2);
            return _sites.Answers(run, query);
        }));

        Assert.Matches(refuses ? "both training and testing" : "^$", error?.Message ?? "");
    }

    [Fact]
    public void Entries_of_an_earlier_release_keep_their_charge_and_claim_no_unit()
    {
        Assert.True(_sites.Ask(Run(Count)).Study.Privacy!.HasGroups);
        RemoveUnits();

        Assert.False(_sites.Ask(Run(Count, "again")).Study.Privacy!.HasGroups);
        Assert.Equal(PersonBound.Unknown, Read().Bound);
        Assert.Equal(1, Read().DataSets[0].Ledger.Spent, 1e-5);
        Assert.True(_sites.Ask(Next).Study.Privacy!.HasGroups);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_damage_to_a_file_lowers_the_account_or_draws_an_answer_again(bool isOfEarlierRelease)
    {
        _sites.Changes.Add("node.policy.count-offer=1.1");
        IQuerySource leader = _sites.Lead(Run(Count));
        byte[] query = leader.Ask(leader.Start())!.Body;
        long[] answer = _sites.Answers(Run(Count), query)[0];
        SpendOnSite();
        if (isOfEarlierRelease)
        {
            RemoveUnits();
        }

        (double, double, double) Measure() =>
            Read().DataSets[0] is var set ? (set.Ledger.Spent, set.Ledger.Offer!.Spent, set.SiteLevel.InverseSquares) : default;
        (double, double, double) spent = Measure();
        foreach (string file in Directory.GetFiles(_sites.StateOfA, "*.json*", SearchOption.AllDirectories))
        {
            string whole = File.ReadAllText(file);
            foreach (string? left in (string?[])[null, "", "[]", "{}", whole[..(whole.Length / 2)], whole.Split('\n')[0]])
            {
                File.Delete(file);
                if (left is not null)
                {
                    File.WriteAllText(file, left);
                }

                Exception? error = Record.Exception(() => Assert.Equal(spent, Measure()));
                Assert.True(error is null or MalformedInputException, $"{file}: {left}: {error}");
                Assert.NotNull(Refuse(Next));
                if (_sites.Review(Run(Count)).Data?.Private is { } part && part.Reserve(Names, colluders: 1) is null)
                {
                    Assert.Equal(answer, part.Join(Names, new SeededSecrets(2, 0, 0)).Answerer.Answer(query, CancellationToken.None));
                }
            }

            File.WriteAllText(file, whole);
        }
    }

    [Fact]
    public void Lost_or_outdated_units_do_not_pass_for_the_charges_of_an_earlier_release()
    {
        string units = Path.Combine(_sites.StateOfA, "example-ledger.units.json");
        _sites.Changes.Add("node.example-privacy.epsilon-max=20");
        _sites.Ask(Run(Count));
        string outdated = File.ReadAllText(units);
        _sites.Ask(Next);

        File.Delete(units);
        Assert.Throws<MalformedInputException>(() => Read());
        File.WriteAllText(units, outdated);
        Assert.Throws<MalformedInputException>(() => Read());
        Assert.Contains("backup", Refuse(Run($"{Count}, seed = 3", "third")));
    }

    [Fact]
    public void Site_level_noise_counts_for_a_person_at_twice_the_sensitivity()
    {
        _sites.Ask(Run(Count));
        SpendOnSite();

        Assert.Equal(Compose(Noise, 10 / 2.0), Read().NoisyEpsilon!.Value, 1e-9);
    }

    [Fact]
    public void Exact_runs_of_an_earlier_release_are_found_and_outlast_the_log()
    {
        _sites.Ask(Run(Count));
        FileSiteMemory.Open(_sites.StateOfA, () => default, Assert.Fail).Begin("archived", new RoundNumber(1), perDayMax: null);
        Log("plain", "differential privacy for each row. Protection: no differential privacy", "update", "weight 9");
        Log("rows", "differential privacy for each row", "update", "weight 9");
        Log("losses", "differential privacy for each row", "update", "weight 9, training loss 0.3");
        Log("study", "results are exact, without differential privacy", "sums", "");
        Log("run", "differential privacy for each person", "sums", "");
        Log("declined", "no differential privacy", "message", "");
        string[] exact = ["archived", "plain", "losses", "study"];
        Assert.Equal(exact, Read().Exact.Select(each => each.Run));

        DisclosureLedger.Open(_sites.StateOfA);
        File.Delete(SiteLog.PathIn(_sites.StateOfA));

        Assert.Equal(exact, Read().Exact.Select(each => each.Run));
        File.WriteAllText(Path.Combine(_sites.StateOfA, "disclosures.jsonl"), "");
        DisclosureLedger.Open(_sites.StateOfA);
        Assert.Throws<MalformedInputException>(() => Read());
    }

    [Theory]
    [InlineData(Model, "null", 3, "adds all of the noise")]
    [InlineData(Model, "1", 1, "at most 1 other site")]
    [InlineData(Count, "null", 1, "at most 1 other site")]
    public void A_site_shares_the_noise_of_a_model_only_if_its_file_says_so(
        string text, string stated, int colluders, string shown)
    {
        _sites.Changes.Add($"node.policy.colluders={stated}");
        StudyOptions run = Run($"{text}, person-privacy.colluders = 0");
        SiteRun part = _sites.Review(run);

        Assert.Contains(shown, string.Concat(RequestSummary.Of(part.Request!)));
        Assert.NotNull(part.Data!.Private!.Reserve(Names, colluders - 1));
        StudyResult result = _sites.Ask(run);
        Assert.Equal(colluders, result.Study.Privacy!.Colluders);
        Assert.Equal(text == Model, string.Concat(result.Analyses[0].Warnings ?? []).Contains("not every site allows"));
    }

    [Fact]
    public void A_site_without_groups_reserves_nothing_for_a_result_that_would_claim_them() => Assert.Contains(
        "data.csv.group", _sites.Review(Run(Count), "a", ByRow).Data!.Private!.Reserve(Names, 1, statesGroups: true)!.Reason);

    private static double Compose(params double[] noises) =>
        new RdpAccountant().Epsilon([.. noises.Select(noise => new PrivacyEvent.SampledGaussian(noise, 1, 1))], 1e-6);

    private SiteAccount Read(params string[] settings) => SiteAccount.Read(_sites.Open("a", settings).Options);

    private string? Refuse(FederationOptions run, params string[] settings) => _sites.Review(run, "a", settings).Refusal?.ForSite;

    private void SpendOnSite() => FileSiteMemory.Open(_sites.StateOfA, () => default, Assert.Fail).Spend(1 / (10.0 * 10));

    private void Log(string run, string request, string kind, string summary)
    {
        using SiteLog log = SiteLog.Open(_sites.StateOfA);
        log.Write(new(DateTimeOffset.UnixEpoch, SiteLogEvent.Request, "run", request) { Run = run });
        log.Write(new(DateTimeOffset.UnixEpoch, SiteLogEvent.Release, kind, summary) { Run = run });
    }

    private void RemoveUnits()
    {
        Array.ForEach(Directory.GetFiles(_sites.StateOfA, "*.units.*", SearchOption.AllDirectories), File.Delete);
        foreach (string file in Directory.GetFiles(_sites.StateOfA, "*.jsonl", SearchOption.AllDirectories))
        {
            File.WriteAllText(
                file, Regex.Replace(File.ReadAllText(file), ""","unit":\{[^}]*\}|,"table":"\w*"|,"colluders":\d+""", ""));
        }
    }
}
