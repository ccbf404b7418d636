using System.Text.Json;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Computations.Agreement;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;
using FedActors.Node;
using FedActors.Sites.Admission;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;
using Microsoft.Extensions.Logging.Abstractions;
using Shared.Privacy;

namespace FedActors.Bench.Privacy;

/// <summary>A way in which a site falls short of "one person's rows, whatever the other sites do".</summary>
internal enum AuditFault
{
    None,

    /// <summary>The site protects each row instead of each person.</summary>
    Unit,

    /// <summary>The site relies on the noise of the other three, so it adds half as much.</summary>
    Noise,
}

/// <summary>
/// Trains private models with and without one person, from the site's files through its review and ledger to the scores. The
/// attacker controls the seed node and the other sites, knows both tables, and guesses from the site's answers which it has.
/// </summary>
internal sealed class MembershipAudit(string model, double epsilon, AuditFault fault = AuditFault.None)
{
    private const int People = 60, PlantedRows = 24;

    private static readonly string[] Sites = ["a", "b", "c", "d"];

    private string Colluders => fault == AuditFault.Noise ? "0" : "all";

    /// <exception cref="InvalidOperationException">The site declines, or its statement is wrong.</exception>
    public AuditOutcome Run(int runs)
    {
        string folder = Directory.CreateTempSubdirectory("fedactors-audit-").FullName;
        try
        {
            string[] files = [WriteSite(folder, "without", plantedRows: 0), WriteSite(folder, "with", PlantedRows)];
            (bool IsWrong, string Statement)[] trials =
                [.. Enumerable.Range(0, 2 * runs).AsParallel().AsOrdered().Select(seed => Play(files, seed))];
            Require(trials.DistinctBy(trial => trial.Statement).Count() == 1, "The site's statement depends on its rows.");
            int CountErrors(int table) => trials.Where((trial, seed) => seed % 2 == table && trial.IsWrong).Count();
            return new(runs, FalseAlarms: CountErrors(0), Misses: CountErrors(1));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void Require(bool holds, string problem)
    {
        if (!holds)
        {
            throw new InvalidOperationException(problem);
        }
    }

    private static PrivatePart Review(StudyOptions run, NodeOptions node)
    {
        using var record = new SiteLog(Stream.Null);
        var site = new SiteContext(node with { SiteName = Sites[0] }, "", record, new(NullLogger.Instance), HasTrainer: false);
        SiteRun part = new RunReview(site, "", NullLogger.Instance).Examine(run.Name, RunDescription.Of(run));
        Require(part.IsAccepted, $"The site declines: {part.Refusal}");
        return part.Data!.Private!;
    }

    /// <summary>The planted person has extreme numbers and the label that they speak against, so every sum is clipped.</summary>
    private string WriteSite(string folder, string name, int plantedRows)
    {
        IEnumerable<string> others = Enumerable.Range(0, People).Select(person =>
            $"p{person},{30 + person},{1000 + (50 * person) + (person * 37 % 500)},{(2 * person < People ? "no" : "yes")}");
        File.WriteAllLines(Path.Combine(folder, $"{name}.csv"),
            ["person,age,bill,died", .. others, .. Enumerable.Repeat("planted,120,9000,no", plantedRows)]);
        string file = Path.Combine(folder, $"{name}.conf");
        File.WriteAllText(file, $$"""
            node { seeds = ["https://localhost:1"], example-privacy.epsilon-max = {{epsilon}} }
            node.example-privacy.delta = {{AuditOutcome.Delta}}
            node.policy { runs = ["*"], analyses = ["*"], colluders = {{Colluders}} }
            data { source = csv, csv.file = {{name}}.csv{{(fault == AuditFault.Unit ? "" : ", csv.group = person")}} }
            """);
        return file;
    }

    /// <summary>The random seed decides whether the person trains or tests, so the runs cover both.</summary>
    private StudyOptions ReadRun(int seed) => ((StudyOptions)TabularSettings.Reader.ReadText($$"""
        name = audit, seed = {{seed}}, run { sites = [{{string.Join(", ", Sites)}}], uploads-min = {{Sites.Length}} }
        {{model}}
        data { label = died, test-share = 0.2 }
        person-privacy { epsilon = {{epsilon}}, colluders = {{Colluders}}, rows-per-person = 1000 }
        person-privacy { delta = {{AuditOutcome.Delta}}, numbers = [age, bill], levels.died = [no, yes] }
        """, "run.conf")).ForStudyOf(Sites.Length);

    /// <summary>Runs once at a new site. An odd seed has the person.</summary>
    private (bool IsWrong, string Statement) Play(string[] files, int seed)
    {
        StudyOptions run = ReadRun(seed);
        string state = Path.Combine(Path.GetDirectoryName(files[0])!, $"state-{seed}");
        NodeOptions[] nodes = Array.ConvertAll(files, file => NodeProgram.Read(file, []) with { State = state });
        (PrivateStudy study, PrivatePart part) = (run.PrivateStudy()!, Review(run, nodes[seed % 2]));
        Study agreed = SitePrivacy.Merge(study, isMasked: true, [.. Sites.Select(name => (name, part.Statement))]);
        bool claimsAll = agreed.Privacy!.HasGroups && agreed.Privacy.Colluders == Sites.Length - 1;
        Require(claimsAll == (fault == AuditFault.None), $"The result would state: {agreed.Privacy.Describe(Sites.Length)}");

        IQueryAnswerer site = part.Join(Sites, new SeededSecrets((ulong)seed, 0, 0)).Answerer;
        var attacker = new Attacker(study, agreed, [.. nodes.Select(node => study.ReadSite(node.Federation.Data))]);
        PrivateTrial.Lead(run.QueriesFor(agreed), query =>
        {
            long[] answer = site.Answer(query, CancellationToken.None);
            return [answer, .. Enumerable.Repeat(attacker.Observe(query, answer), Sites.Length - 1)];
        });
        string statement = JsonSerializer.Serialize(part.Statement, AgreementJson.Default.SiteTable);
        return (attacker.FindsPerson != (seed % 2 == 1), statement);
    }

    /// <summary>The likelihood ratio test. Its threshold is fixed before any run, as the confidence limits require.</summary>
    private sealed class Attacker
    {
        private readonly PrivateAnswerer[] _replicas;
        private double _deviation, _logRatio;

        /// <param name="tables">The table without the person, and the one with them.</param>
        public Attacker(PrivateStudy study, Study agreed, PrivateTable[] tables) => _replicas =
        [
            // The replicas draw the same noise, and the one without people returns only that.
            .. tables.Append(new([])).Select(table =>
                new PrivateAnswerer(study, agreed, table, new SeededSecrets(0, 0, 1), _ => AnswerBook.InMemory())
                {
                    Answered = (parts, _) => _deviation = parts.Single().SiteDeviation,
                }),
        ];

        public bool FindsPerson => _logRatio > 0;

        /// <summary>Weighs the site's answer, and returns that of a colluding site, which adds no noise.</summary>
        public long[] Observe(byte[] query, long[] answer)
        {
            long[][] noisy = Array.ConvertAll(_replicas, replica => replica.Answer(query, CancellationToken.None));
            long[] RemoveNoise(long[] sums) => [.. sums[..^1].Zip(noisy[^1], (sum, noise) => sum - noise), sums[^1]];
            double Misfit(long[] sums) => answer.Zip(sums, (found, sum) => Math.Pow((found - sum) / _deviation, 2)).Sum() / 2;
            long[] without = RemoveNoise(noisy[0]);
            _logRatio += Misfit(without) - Misfit(RemoveNoise(noisy[1]));
            return without;
        }
    }
}
