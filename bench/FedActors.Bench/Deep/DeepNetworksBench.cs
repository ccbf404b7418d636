using System.Text.Json;
using FedActors.Bench.Harness;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;
using FedActors.Torch.Native;
using Shared.Deep;
using static TorchSharp.torch;

namespace FedActors.Bench.Deep;

/// <summary>Own TorchSharp loops at four sites, beside pooled training and plain FedAvg.</summary>
internal sealed class DeepNetworksBench(BenchReport report, DeepSelection selection)
{
    private const double PointsLostMax = 3, LossExcessMax = 5, ExcusedShareMax = 0.2;

    private static readonly ImageSet Fashion = new("fashion-mnist", BenchData.FindFashionMnist);
    private static readonly ImageSet Digits = new("mnist", BenchData.FindMnist);

    // These networks were used to choose the rules.
    private static readonly Entry[] Networks =
    [
        new("resnet", images => DeepTask.CreateResNet(images!.Draw), Fashion),
        new("unet", _ => DeepTask.UNet),
        new("lstm", _ => DeepTask.Lstm),
        new("signals", _ => DeepTask.Signals),
        new("frozen", images => DeepTask.CreateFrozenBase(images!.Draw), Fashion),
    ];

    private static readonly Entry[] SetAside =
    [
        new("mobilenet", images => AsideNetworks.CreateMobileNet(images!.Draw), Fashion),
        new("transformer", _ => AsideNetworks.Transformer),
    ];

    private static readonly Entry[] AtUnequalNodes =
    [
        Networks[0],
        new("digits", images => NewNetworks.CreateDigits(images!.Draw), Digits),
        new("motifs", _ => NewNetworks.CreateMotifs()),
    ];

    private static readonly Entry[] WithSgd = [new("perceptron", images => NewNetworks.CreatePerceptron(images!.Draw), Fashion)];

    private static readonly string[] LostData = ["sites-departed", "model-predates-join"];

    private readonly List<(bool IsCostly, bool IsNamed)> _faultDraws = [];
    private readonly List<RunFinding> _alikeFindings = [];

    public static void Run(BenchReport report) => Run(report, "five networks", Networks);

    public static void RunSetAside(BenchReport report) => Run(report, "two networks", SetAside);

    public static void RunUnequal(BenchReport report) => RunUnequal(report, AtUnequalNodes);

    public static void RunUnequalWithSgd(BenchReport report) => RunUnequal(report, WithSgd);

    private static void RunUnequal(BenchReport report, Entry[] networks)
    {
        DeepSelection selection = Prepare(report, networks);
        var bench = new UnequalNodesBench(report, selection);
        new DeepNetworksBench(report, selection).MeasureEach(networks, bench.Measure);
        bench.Conclude();
    }

    private static void Run(BenchReport report, string name, Entry[] networks) =>
        new DeepNetworksBench(report, Prepare(report, networks)).MeasureSet(name, networks);

    private static DeepSelection Prepare(BenchReport report, Entry[] networks)
    {
        TorchLibrary.LoadIfInstalled(LibtorchFolders.LibrariesIn(TorchProgram.FindLibraries()!));
        set_num_threads(1);
        return new DeepSelection([.. networks.Select(entry => entry.Name)], report.IsQuick);
    }

    private static string NameUnit(DeepTask task) => task.Measure switch
    {
        DeepMeasure.Accuracy => "%",
        DeepMeasure.Dice => "% Dice",
        _ => "loss",
    };

    private static string List(IEnumerable<double> scores) => string.Join(", ", scores.Select(score => $"{score:G3}"));

    private void MeasureEach(Entry[] networks, Action<Func<int, DeepTask>> measure)
    {
        foreach (Entry entry in networks.Where(entry => selection.Has(entry.Name)))
        {
            Func<int, MnistImages>? images = entry.Images?.Find() is { } folder ? MnistImages.Load(folder) : null;
            if (entry.Images is not null && images is null)
            {
                report.Skip(entry.Name, $"there is no {entry.Images.Name} under FEDACTORS_DATA");
                continue;
            }

            measure(seed => entry.Create(images?.Invoke(seed)));
        }
    }

    private void MeasureSet(string name, Entry[] networks)
    {
        MeasureEach(networks, MeasureNetwork);
        if (_faultDraws.Count > 0)
        {
            int excused = _faultDraws.Count(draw => draw is { IsCostly: true, IsNamed: true });
            report.Ours(
                $"{name}, faults: draws that cost more, with a finding", excused, $"of {_faultDraws.Count}",
                atMost: Math.Floor(ExcusedShareMax * _faultDraws.Count));
            report.Ours($"{name}, faults: without one", _faultDraws.Count(draw => draw.IsCostly) - excused, "draws", atMost: 0);
        }

        if (selection.Has(Situation.Alike))
        {
            int needless = _alikeFindings.Count(DeepTrial.ConcernsScale);
            string all = _alikeFindings is [] ? "none" : string.Join(", ", _alikeFindings.Select(each => each.Kind).Distinct());
            report.Ours($"{name}, alike: findings on normalisation or clipping", needless, "", atMost: 0, note: $"kinds: {all}");
        }
    }

    private void MeasureNetwork(Func<int, DeepTask> createTask)
    {
        DeepTask task = createTask(0);
        foreach (Situation situation in task.Situations)
        {
            DeepTrial[] trials =
                [.. selection.Seeds.Select(seed => new DeepTrial(createTask(seed), situation, seed, selection.UsesDefaults))];
            if (selection.Has(situation))
            {
                MeasureSituation(task, situation, trials);
            }

            if (selection.HasFaults && situation == task.Situations[^1])
            {
                MeasureFaults(task, trials);
            }
        }
    }

    private void MeasureSituation(DeepTask task, Situation situation, DeepTrial[] trials)
    {
        string what = $"{task.Name}, {DeepSelection.Name(situation)}";
        double[] scores = [.. trials.Select(trial => trial.Score(trial.Calm))];
        double ours = scores.Average();
        report.Ours(what, ours, NameUnit(task), note: List(scores));
        if (situation == Situation.Alike)
        {
            _alikeFindings.AddRange(trials.SelectMany(trial => trial.Calm.Findings));
            MeasureUpload(task, trials[0].Sites);
        }

        if (!selection.HasPeers)
        {
            return;
        }

        double pooled = trials.Average(trial => trial.TrainPooled(trial.Calm));
        double? plain = PlainFedAvg.Train([.. trials.Select(trial => (trial, trial.Calm))])?.Average();
        report.Peer($"{what}: pooled", pooled, NameUnit(task));
        report.Peer($"{what}: plain FedAvg in PyTorch", plain, NameUnit(task), plain is null ? "PyTorch is missing" : null);
        if (situation is Situation.Alike or Situation.Instruments)
        {
            ReportGap(task, $"{what}: worse than pooled", task.ComputeGap(ours, pooled), situation == Situation.Alike ? 2 : 3);
            return;
        }

        double? released = selection.UsesDefaults ? null : ReleasedScores.Find(task.Name, situation, selection.Seeds);
        report.Peer($"{what}: commit 38d6def67", released, NameUnit(task), released is null ? "not recorded" : null);
        if (new[] { plain, released }.Max() is { } better)
        {
            ReportGap(task, $"{what}: worse than the better of both", task.ComputeGap(ours, better), pointsMax: 1);
        }
    }

    private void ReportGap(DeepTask task, string what, double gap, double pointsMax)
    {
        bool isLoss = task.Measure == DeepMeasure.Loss;
        report.Ours(what, gap, isLoss ? "%" : "points", atMost: isLoss ? LossExcessMax : pointsMax);
    }

    private void MeasureFaults(DeepTask task, DeepTrial[] trials)
    {
        bool isLoss = task.Measure == DeepMeasure.Loss;
        List<double> costs = [], scores = [];
        foreach (DeepTrial trial in trials)
        {
            RunResult faulty = trial.RunWithFaults();
            scores.Add(trial.Score(faulty));
            costs.Add(task.ComputeGap(scores[^1], trial.Score(trial.Calm)));
            bool isNamed = faulty.Findings.Any(finding => LostData.Contains(finding.Kind));
            _faultDraws.Add((costs[^1] > (isLoss ? LossExcessMax : PointsLostMax), isNamed));
        }

        report.Ours($"{task.Name}, faults", scores.Average(), NameUnit(task), note: List(scores));
        report.Ours($"{task.Name}, faults: worse than without", costs.Average(), isLoss ? "%" : "points", note: List(costs));
    }

    /// <summary>Reports the bytes of an update if the network has frozen tensors. Masks would widen its values.</summary>
    private void MeasureUpload(DeepTask task, DeepExample[][] sites)
    {
        using DeepNetwork network = task.CreateNetwork();
        if (network.parameters().All(parameter => parameter.requires_grad))
        {
            return;
        }

        RunResult result = task.Simulate(task.Job.With("aggregation.encryption", "none") with { Rounds = 2 }, sites);
        long trained = sizeof(float) * network.parameters().Where(each => each.requires_grad).Sum(each => each.numel());
        string summary = result.ListReportFiles(CancellationToken.None)!.Single(file => file.Name == "summary.json").Text;
        double uploaded = JsonElement.Parse(summary).GetProperty("uploadedBytes").GetDouble();
        double update = uploaded / result.Rounds.Sum(round => round.Contributors.Count);
        report.Ours($"{task.Name}: bytes of an update over the trained tensors", update / trained, "times", atMost: 1.1);
    }

    private sealed record Entry(string Name, Func<MnistImages?, DeepTask> Create, ImageSet? Images = null);

    private sealed record ImageSet(string Name, Func<string?> Find);
}
