using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using FedActors.Core.Randomness;

namespace FedActors.Hosting.Tests.Library;

/// <summary>
/// Scenario files, run files and programs keep the models of release 0.7.0. Processors round differently, so each kind has its
/// own record. FEDACTORS_WRITE_DIGESTS=1 writes that of this processor.
/// </summary>
public sealed class ReleasedDigestTests : LibraryTest
{
    private static readonly string[] Scenarios =
    [
        "aggregator-crash", "asynchronous", "compressed", "dropouts", "fleet", "late-joiners", "partial-work", "partition",
        "private", "quickstart", "regions", "selection", "slow-centres", "stragglers", "worked-example",
    ];

    private static readonly Job Trees = Job.Classify("Outcome", ModelType.Trees) with { Rounds = 4 };

    private static readonly Dictionary<string, Job> Jobs = new()
    {
        ["linear"] = Mortality,
        ["masked"] = Mortality with { Masked = true },
        ["dense"] = Job.Regress("Cost", ModelType.Dense) with { Rounds = 4 },
        ["trees"] = Trees,
        ["auto"] = Job.Classify("Outcome", ModelType.Auto).With("model.candidates", (string[])["linear"]),
        ["glm"] = Job.Glm("Cost ~ Age + Ward", GlmFamily.Gaussian),
        ["private"] = (Job.Classify("Outcome") with { Epsilon = 4 }).With("person-privacy.numbers", (string[])["Age"])
            .With("person-privacy.levels.Outcome", (string[])["died, in hospital", "lived"]),
    };

    [Fact]
    public async Task Models_keep_their_digests()
    {
        string processor = $"{RuntimeInformation.RuntimeIdentifier}-{(Vector512.IsHardwareAccelerated ? 512 : 256)}";
        string record = Path.Combine(Checkout.Root, "tests", "FedActors.Hosting.Tests", "Digests", $"{processor}.txt");
        bool writes = Environment.GetEnvironmentVariable("FEDACTORS_WRITE_DIGESTS") == "1";
        Assert.SkipUnless(writes || File.Exists(record), $"no digests are recorded for {processor}.");

        List<string> found = [];
        foreach ((string name, Job job, IFederation federation) in ListFiles().Concat(ListPrograms()))
        {
            RunResult result = await federation.RunAsync(job, Cancellation);
            found.Add($"{name}: {result.Model.Digest[..16]} after {result.Rounds.Count} rounds");
        }

        if (writes)
        {
            File.WriteAllLines(record, found);
        }

        Assert.Equal("", string.Join('\n', File.ReadAllLines(record).Except(found)));
    }

    private IEnumerable<(string, Job, IFederation)> ListFiles()
    {
        foreach (string name in Scenarios)
        {
            Job job = Job.Load(Path.Combine(Checkout.Root, "hocon", "scenarios", $"{name}.conf"));
            yield return ($"scenario {name}", job with { Rounds = 3 }, Create(isSimulated: true));
        }

        Patient.WriteCsv(PathOf("all.csv"), Patient.Draw(0, 450));
        Dictionary<string, string> studies = new()
        {
            ["trees"] = "model { kind = trees, trees.count = 3 }, data { label = Outcome, centres = 3 }",
            ["regions"] = "analysis { kind = glm, family = gaussian, formula = \"Cost ~ Age\" }, data.centres = 9, "
                + "cluster.regions = 3",
        };
        foreach ((string name, string settings) in studies)
        {
            File.WriteAllText(PathOf($"{name}.conf"), $"data {{ source = csv, csv.file = all.csv }}\n{settings}");
            yield return ($"run file {name}", Job.Load(PathOf($"{name}.conf")), Create(isSimulated: true));
        }
    }

    private IEnumerable<(string, Job, IFederation)> ListPrograms()
    {
        foreach ((string name, Job job) in Jobs)
        {
            Site[] usual = DrawSites(200, 200, 200), late = DrawSites(200, 200, 200, 200);
            Site[] grouped = [.. DrawSites(200, 200, 12).Select(site => site.With("data.csv.group", "Admitted"))];
            yield return ($"{name}, local", job, Create(isSimulated: false, DrawSites(200, 200, 35)));
            yield return ($"{name}, tiny site", job, Create(isSimulated: true, DrawSites(200, 4, 200)));
            yield return ($"{name}, groups", job, Create(isSimulated: true, grouped));
            yield return (
                $"{name}, raised threshold", job, Create(true, [usual[0].With("node.policy.cell-min", 30), .. usual[1..]]));
            if (name != "glm")
            {
                yield return ($"{name}, newcomer", job, Create(isSimulated: true, [.. late[..3], late[3].Joins(round: 3)]));
            }
        }
    }

    private static Site[] DrawSites(params int[] sizes) =>
    [
        .. sizes.Select((rows, site) => Site.From($"site-{9 - site}", Patient.Draw(site, rows)) with
        {
            Noise = new SeededSecrets(1, 0, 0),
        }),
    ];
}
