using System.Globalization;
using Shared;

namespace FedActors.Cli.Tests.Faults;

/// <summary>A federation of two sites with the ended runs "network" and "trees", and a relay in front of its seed node.</summary>
public sealed class DeployedFederation : IDisposable
{
    private static readonly string[] Sites = ["anna", "ben"];

    private readonly Random _random = new(94);
    private readonly List<CliProcess> _processes = [];

    public DeployedFederation()
    {
        int port = FreePorts.Take();
        Array.ForEach(Sites, site => File.WriteAllText(Folder[$"{site}.csv"], "age,dose,ill\n"));
        AddRows(400);
        Require("init --to trial anna=anna.csv ben=ben.csv --label ill --model logistic --set name=old --set run.rounds=1 "
            + $"--port {port}");
        Relay = new FailingRelay(Folder["trial/kits"], port);
        try
        {
            Train();
        }
        catch
        {
            // A fixture whose constructor fails is not disposed of, and its processes would stay.
            Dispose();
            throw;
        }
    }

    internal WorkDirectory Folder { get; } = new();

    internal FailingRelay Relay { get; }

    public void AddRows(int count)
    {
        foreach (string site in Sites)
        {
            File.AppendAllLines(Folder[$"{site}.csv"], Enumerable.Range(0, count).Select(_ => DrawRow()));
        }
    }

    public void Dispose()
    {
        Relay.Dispose();
        _processes.ForEach(process => process.Kill());
        _processes.ForEach(process => process.Dispose());
        Folder.Dispose();
    }

    internal CliOutcome Run(string command) => CliProcess.Run(Folder.Path, command.Split(' '));

    internal void Require(string command)
    {
        CliOutcome outcome = Run(command);
        Assert.True(outcome.Code == 0, $"{command}: {outcome}");
    }

    private void Train()
    {
        const string Start = "start --label ill --wait --kit trial/kits/operator";
        _processes.Add(CliProcess.Start(Folder.Path, "seed", "--kit", "trial/kits/seed-1"));
        _processes.AddRange(Sites.Select(site => CliProcess.Start(
            Folder.Path, "node", "--kit", $"trial/kits/{site}", "--set", "node.policy.permissions=[unmasked-histograms]")));
        _processes.ForEach(process => process.Output.ReadToEndAsync());
        Assert.True(SpinWait.SpinUntil(() => Run("runs --kit trial/kits/operator").Code == 0, TimeSpan.FromMinutes(2)));
        Require("results --run old --wait --to old --kit trial/kits/operator");
        Require($"{Start} --model logistic --set name=network --set run.rounds=2 --set training.automatic=false");
        Require($"{Start} --model trees --set name=trees --set model.trees.count=3");
    }

    private string DrawRow()
    {
        (double age, double dose) = (20 + (60 * _random.NextDouble()), 10 * _random.NextDouble());
        bool isIll = ((age - 50) / 15) + ((dose - 5) / 5) + (2 * _random.NextDouble()) > 1;
        return string.Create(CultureInfo.InvariantCulture, $"{age:0.00},{dose:0.000},{(isIll ? "yes" : "no")}");
    }
}
