using System.Text.Json;
using FedActors.Core.Findings;
using FedActors.Network.Admin;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests that a rehearsal warns of what the cluster warns of.</summary>
public sealed class SameFindingsTests : IDisposable
{
    private const string Header = "day,age,pressure,outcome", Series = "the rows look like a time series by";

    private static readonly string[] Sites = ["a", "b", "c", "d"];

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-findings-").FullName;
    private string? _reversedAt = "b";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Run_simulate_and_a_masked_cluster_have_the_same_findings()
    {
        Prepare("data.csv.confirmed-units=[pressure]", "data.csv.confirmed-label=true");

        string ofCluster = Run("up", "study", "--exit-when-run-ends");
        string[] rehearsals = [Run("simulate", "study", "--json"), Run("run", "pooled.conf", "--json")];

        ModelSummary expected =
            ReadSummary(File.ReadAllText(Path.Combine(_directory, "study/results/study/report/summary.json")));
        Assert.Equal(["FewRounds"], expected.Findings!.Select(each => each.GetType().Name));
        Assert.Contains("is right for at most", expected.SiteWarning);
        Assert.Contains(Series, ofCluster);
        Assert.All(rehearsals, json =>
        {
            ModelSummary found = ReadSummary(json);
            Assert.Equal(expected.Findings!.Select(each => each.Describe()), found.Findings!.Select(each => each.Describe()));
            Assert.Equal(RemoveNumbers(expected.SiteWarning!), RemoveNumbers(found.SiteWarning!));
            Assert.Contains(Series, json);
        });
    }

    [Fact]
    public void Run_simulate_and_a_masked_cluster_ask_about_a_reversed_label()
    {
        // init would ask itself, so the label is reversed later.
        _reversedAt = null;
        Prepare("data.csv.confirmed-units=[pressure]");
        _reversedAt = "b";
        WriteTables();
        string[][] commands =
        [
            ["up", "study", "--exit-when-run-ends"], ["simulate", "study", "--out", "one"], ["run", "pooled.conf", "--out", "two"],
        ];

        Assert.All(commands, command =>
        {
            (int code, _, string errors) = OperatorCommand.In(_directory, command);
            Assert.NotEqual(0, code);
            Assert.Matches("error: .*the label may be reversed at b", errors);
        });

        // `run` writes each round's model to its own directory while it trains.
        Assert.False(File.Exists(Path.Combine(_directory, "study/results/study/model.safetensors")));
        Assert.False(File.Exists(Path.Combine(_directory, "one/model.safetensors")));
    }

    private void Prepare(params string[] answers)
    {
        WriteTables();
        Run([
            "init", "--to", "study", .. Sites.Select(site => $"{site}={site}.csv"), "--label", "outcome", "--masks",
            "--set", "run.rounds=12", .. answers.SelectMany(answer => new[] { "--set", answer }),
        ]);
        File.WriteAllText(Path.Combine(_directory, "pooled.conf"), $$"""
            include "study/run.conf"
            data { source = csv, csv { file = all.csv, key = site } }, partition.kind = natural
            {{string.Join('\n', answers)}}
            """);
    }

    // One table holds out other test rows than four do.
    private static string RemoveNumbers(string text) => string.Concat(text.Where(letter => !char.IsAsciiDigit(letter)));

    private static ModelSummary ReadSummary(string json) =>
        JsonDocument.Parse(json).RootElement.GetProperty("summary").Deserialize(AdminJson.Default.ModelSummary)!;

    /// <summary>Site b reverses the label, site c measures the pressure in pascals, and all list their rows by day.</summary>
    private void WriteTables()
    {
        var random = new Random(1);
        List<string> all = [$"site,{Header}"];
        foreach (string site in Sites)
        {
            string[] rows = [.. Enumerable.Range(0, 300).Select(day => DrawRow(site, day, random))];
            File.WriteAllLines(Path.Combine(_directory, $"{site}.csv"), [Header, .. rows]);
            all.AddRange(rows.Select(row => $"{site},{row}"));
        }

        File.WriteAllLines(Path.Combine(_directory, "all.csv"), all);
    }

    private string DrawRow(string site, int day, Random random)
    {
        int age = random.Next(20, 90);
        int pressure = random.Next(90, 160) * (site == "c" ? 133 : 1);
        bool isIll = age + random.Next(-10, 11) > 55;
        return $"{day},{age},{pressure},{(isIll != (site == _reversedAt) ? "yes" : "no")}";
    }

    private string Run(params string[] arguments)
    {
        (int code, string output, string errors) = OperatorCommand.In(_directory, arguments);
        Assert.True(code == 0, errors);
        return output;
    }
}
