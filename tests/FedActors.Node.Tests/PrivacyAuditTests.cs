using System.Text.Json;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Configuration.Tabular;
using FedActors.Core.Randomness;
using Shared.Privacy;

namespace FedActors.Node.Tests;

/// <summary>
/// Measures what a site's answers reveal, from its file to the bytes that it would mask. The audit uses no declared sensitivity:
/// it divides the shift that one person causes by the noise that it observes.
/// </summary>
public sealed class PrivacyAuditTests : IDisposable
{
    // The noise multiplier for epsilon 1 at delta 1e-6 by Renyi accounting, and the sampling error that the audit allows.
    private const double Multiplier = 4.531, Tolerance = 1.08;
    private const string Trees = "model { kind = trees, trees.count = 3 }, data.label = ";
    private const string Model = $"{PrivateSites.Measured}, person-privacy.rows-per-person = 1000, data.label = ";

    // Each entry is one more person.
    private static readonly string[] Neighbours =
    [
        "q,89,900,1,drug\n", "q,1e300,-1e300,0,control\n", "q,-1e30,1e30,1,none\n", "q,,NA,1,\n", "q,old,inf,2,placebo\n",
        "q,\"1.234,5\",2024-02-01,yes,drug\n", "Total,1985,15600,20,\n", string.Concat(Enumerable.Repeat("q,20,0,1,drug\n", 9)),
        "q,20,0,1,drug\n,20,0,1,drug\nunknown,20,0,1,drug\n",
        string.Concat(Enumerable.Repeat("q,89,900,1,none\n", 2000)),
    ];

    private readonly PrivateSites _sites = new("node.policy.colluders=1");

    public void Dispose() => _sites.Dispose();

    [Theory]
    [InlineData(PrivateSites.Count)]
    [InlineData($"{PrivateSites.Count}, data.where = \"age > 80 or arm = placebo\"")]
    [InlineData("analysis { kind = describe, by = arm }")]
    [InlineData("analysis.kind = describe, person-privacy.rows-per-person = 3")]
    [InlineData("analysis { kind = kaplan-meier, formula = \"Surv(days, died) ~ arm\" }")]
    [InlineData("analysis { kind = glm, family = gaussian, formula = \"days ~ age * arm\" }")]
    [InlineData("analysis { kind = glm, family = binomial, formula = \"died ~ age + days\" }")]
    [InlineData("analyses { one.kind = describe, two { kind = totals, norm = 2 } }")]
    [InlineData("analysis { kind = totals, norm = 2 }")]
    [InlineData($"{Trees}died, data.test-share = 0.5")]
    [InlineData($"{Trees}arm")]
    [InlineData($"{Trees}days, data.regression = true")]
    [InlineData($"{PrivateSites.Measured}, analysis.kind = describe")]
    [InlineData($"{Model}died, model {{ kind = trees, trees.count = 3 }}")]
    [InlineData($"{Model}died, model {{ kind = mlp, hidden = [4] }}")]
    [InlineData($"{Model}arm, model.kind = softmax, data.test-share = 0.5")]
    [InlineData($"{Model}days, model.kind = linear")]
    [InlineData($"{Model}died, model.kind = softmax, data.test-share = 0.9")]
    public void No_person_changes_a_decision_or_shifts_the_answers_beyond_the_guarantee(string run) =>
        // Above the lower limit, half the noise would exceed the upper one.
        Assert.InRange(Audit(run), Tolerance / 2, Tolerance);

    [Fact]
    public void A_site_says_nothing_of_rare_classes_or_copied_rows()
    {
        _sites.Write("q,20,0,1,none\n" + string.Concat(Enumerable.Repeat("r,20,0,1,drug\n", 200)));

        var statement = _sites.Review(PrivateSites.Run($"{Trees}arm")).Data!.Private!.Statement;

        Assert.Equal(new("", []) { GivesSums = false }, statement with { Privacy = null });
    }

    [Fact]
    public void The_audit_catches_halved_noise() => Assert.InRange(Audit(PrivateSites.Count, draws: 4), 1.8, 2.2);

    [Fact]
    public void The_audit_catches_a_person_whose_rows_are_not_clipped() => Assert.InRange(
        Audit("analysis.kind = describe", fault: table => new([.. table.People, .. table.People.Skip(40)])), 1.8, 2.2);

    [Fact]
    public void The_audit_catches_values_that_are_not_clipped() =>
        Assert.InRange(Audit("analysis { kind = totals, norm = 2 }", clips: false), 40, 50);

    [Fact]
    public void The_audit_of_a_whole_model_catches_halved_noise() =>
        Assert.InRange(Audit($"{Model}died, model.kind = softmax", draws: 4), Tolerance, 2.2);

    [Fact]
    public void The_audit_of_a_whole_model_catches_rows_that_count_apart() => Assert.InRange(
        Audit($"{Model}died, model.kind = softmax", fault: table => new([.. table.People.SelectMany(rows => rows.Chunk(1))])), 4,
        3000);

    [Fact]
    public void The_audit_of_a_whole_model_catches_scales_that_are_not_paid_for()
    {
        static PrivateTable DivideByLargest(PrivateTable table)
        {
            double largest = table.People.Max(rows => rows.Max(row => Math.Abs(row[1])));
            return new([.. table.People.Select(
                rows => Array.ConvertAll<double[], double[]>(rows, row => [row[0], row[1] / largest, .. row[2..]]))]);
        }

        Assert.InRange(Audit($"{Model}died, model.kind = softmax", fault: DivideByLargest), 2, 100);
    }

    [Fact]
    public void Pairs_are_clipped_like_single_values_even_if_they_repeat()
    {
        var random = new Random(1);
        (PersonContribution quick, PersonContribution plain, long[] found, long[] expected) =
            (new(12), new(12), new long[12], new long[12]);
        for (int row = 0; row < 2000; row++)
        {
            int[] pairs = random.GetItems<int>([0, 1, 2, 3, 4], random.Next(4));
            (double first, double second) = (random.Next(50) == 0 ? double.NaN : random.Next(-4, 5), random.Next(3));
            quick.AddToPairs(pairs, offset: 1, first, second);
            Array.ForEach(pairs, pair => plain.Add((2 * pair) + 2, first));
            Array.ForEach(pairs, pair => plain.Add((2 * pair) + 3, second));
            if (random.Next(3) > 0)
            {
                quick.MoveTo(found, norm: 3, steps: 1024);
                plain.MoveTo(expected, norm: 3, steps: 1024);
                Assert.Equal(expected, found);
            }
        }
    }

    [Theory]
    [InlineData(0, "", 4)]
    [InlineData(1, "person-privacy.colluders = 0", 3)]
    [InlineData(1, "person-privacy.colluders = 2", 2)]
    [InlineData(9, "", 1)]
    [InlineData(0, "person-privacy.sites-per-person = 2", 1)]
    [InlineData(0, "aggregation.encryption = none", 1)]
    public void The_unmasked_noise_satisfies_the_strictest_site_and_survives_a_failover(int colluders, string more, int honest)
    {
        using var sites = new PrivateSites("node.policy.colluders=0");
        StudyOptions run = PrivateSites.Run($$"""
            analysis { kind = kaplan-meier, formula = "Surv(days, died) ~ arm" }, data.where = "age < 0",
            person-privacy.bins = 500
            {{more}}
            """);
        byte[] Query() =>
            sites.Lead(run, $"node.policy.colluders={colluders}") is var source ? source.Ask(source.Start())!.Body : [];
        double steps = 0;
        sites.Review(run)
            .Data!.Private!.Join(PrivateSites.Names, new SeededSecrets(2, 0, 0), (parts, _) => steps = parts[0].Steps)
            .Answerer.Answer(Query(), CancellationToken.None);

        long[][] answers = sites.Answers(run, Query());

        double deviation = Math.Sqrt(Enumerable.Range(0, 3000).Average(at => Math.Pow(answers.Sum(each => each[at]) / steps, 2)));
        Assert.InRange(deviation / (Multiplier * Math.Sqrt(4.0 / honest)), 0.96, 1.04);
        Assert.Equal(answers, sites.Answers(run, Query()));
    }

    /// <summary>Returns the sums of a faulty site, which keeps the grid but has no effective bound.</summary>
    private static long[] Unclipped(PrivateStudy study, PrivateTable table, byte[] query)
    {
        Study agreed = study.For(PrivateSites.Names, true, 1);
        ((Computation steps, IAnswersByRow rows), JsonElement asked) =
            (study.Create(agreed)[0], PrivateQuery.Read(query).Analyses[0]!.Value);
        NoisyLayout layout = new StudyNoise(agreed, 1).For(steps.Layout(asked));
        return (layout with { Norm = layout.Norm * 1024, Steps = layout.Steps * 1024 })
            .Sum(table.People.Select(person => Array.ConvertAll(person, rows.Encode)), rows.Answer(asked));
    }

    /// <summary>Returns the largest standardised shift over all queries, as a multiple of what the guarantee allows.</summary>
    /// <param name="draws">The number of noisy answers that a faulty site averages.</param>
    private double Audit(string text, int draws = 1, Func<PrivateTable, PrivateTable>? fault = null, bool clips = true)
    {
        StudyOptions run = PrivateSites.Run(text);
        (PrivateStudy study, PrivatePart usual) = (run.PrivateStudy()!, _sites.Review(run).Data!.Private!);
        PrivateAnswerer Site(PrivateTable table, int seed) => new(
            study, study.For(PrivateSites.Names, true, 1), table, new SeededSecrets(1, seed, 0), _ => AnswerBook.InMemory());
        (List<byte[]> queries, PrivateAnswerer[] all) = ([], [.. Enumerable.Range(0, 4).Select(seed => Site(usual.Table, seed))]);
        PrivateTrial.Lead(_sites.Lead(run), query =>
        {
            queries.Add(query);
            return all.Select(site => site.Answer(query, CancellationToken.None));
        });
        fault ??= table => table;
        long[][] Replay(PrivateTable table, int seed) =>
            !clips ? [.. queries.Select(query => Unclipped(study, table, query))]
            : Site(table, seed) is var site
                ? [.. queries.Select(query => site.Answer(query, CancellationToken.None)[..^1])] : [];

        // A table without people answers with noise alone. Three of the four sites are honest.
        long[][] before = Replay(fault(usual.Table), 0);
        PrivateAnswerer[] empty = [.. Enumerable.Range(0, draws * (1 + (1200 / before.Min(answer => answer.Length))))
            .Select(seed => Site(new([]), seed))];
        double[] variances = [.. before.Select((answer, query) => 3 * empty.Take(draws * (1 + (1200 / answer.Length)))
            .Select(site => site.Answer(queries[query], CancellationToken.None)).Chunk(draws)
            .Average(group => answer.Select((_, at) => Math.Pow(group.Average(each => each[at]), 2)).Average()))];
        return Neighbours.SelectMany(_ => (bool[])[false, true], (person, isFirst) =>
        {
            _sites.Write(person, isFirst);
            SiteRun part = _sites.Review(run);
            Assert.True(part.IsAccepted, $"{person}: {part.Refusal}");
            Assert.Equivalent(usual.Statement, part.Data!.Private!.Statement, strict: true);
            long[][] after = Replay(fault(part.Data.Private.Table), 0);
            Assert.Equal(before.Select(answer => answer.Length), after.Select(answer => answer.Length));
            return Multiplier * Math.Sqrt(
                variances.Select(
                    (variance, query) => before[query].Zip(after[query], (a, b) => Math.Pow(a - b, 2)).Sum() / variance).Sum());
        }).Max();
    }
}
