using FedActors.Learning.Processes;

namespace FedActors.Cli.Demo;

/// <summary>Scores the federation's models and each site's own model on the same test images, which no site has.</summary>
internal sealed class DemoModels : IDisposable
{
    // The bound on a site's training alone. It is several times what a site processes for the federation.
    private const int AloneExamplesMax = 30_000;

    private readonly FederationOptions _run;
    private readonly DemoFolder _folder;
    private readonly TrainerProcesses? _trainer;
    private readonly LocalNetwork _network;

    /// <exception cref="MalformedInputException">The network needs the TorchSharp trainer, which is not installed.</exception>
    public DemoModels(FederationOptions run, DemoFolder folder)
    {
        (_run, _folder) = (run, folder);
        Schema schema = run.Data.Schema!;
        if (run.Model.IsOfProcess)
        {
            _trainer = ProcessTask.Start(run, NetworkScores.StartOf(schema));
            _network = NetworkComparisons.OfTrainer(_trainer);
        }
        else
        {
            ModelSpec spec = ModelSpecs.Of(run.Model, schema.FeatureCount, schema.OutputCount, isClassification: true);
            _network = LocalNetwork.Of(spec, spec.Initialise(run.Seed).Values.ToArray());
        }
    }

    private ExampleSet Test => field ??= _folder.Read(DemoFolder.Test);

    /// <summary>Scores the model that was last fetched from the cluster.</summary>
    public DemoScores ScoreFederation() =>
        Score(new WeightsFile(_folder.Model).Read(SeedTask.Create(_run).Shape).Values.ToArray());

    /// <summary>Trains the same network on one site's images, as a node does for its own comparison, and scores it.</summary>
    public DemoScores ScoreAlone(DemoSite site, CancellationToken stop)
    {
        ExampleSet own = _folder.Read(site.Name);
        var training = new NetworkAlone(_network with { ExamplesMax = AloneExamplesMax }, _run.Seed, weights: null, stop);
        return Score(training.Train(own, groups: [.. Enumerable.Range(0, own.Count)], warnings: []));
    }

    public void Dispose() => _trainer?.Dispose();

    private DemoScores Score(float[] weights) => new(Test, [.. _network.Score(weights, Test).Chunk(Test.ClassCount)]);
}

/// <summary>A model's probability of each digit for each test image.</summary>
internal sealed record DemoScores(ExampleSet Images, IReadOnlyList<double[]> Probabilities)
{
    public ModelMetrics Overall => On(Enumerable.Range(0, Images.ClassCount)) with
    {
        Loss = Probabilities.Select((digits, image) => -Math.Log(Math.Max(digits[Images.Labels[image]], 1e-15))).Average(),
    };

    public ModelMetrics On(IEnumerable<int> digits)
    {
        ScoreCounts counts = ScoreCounts.ForClasses(Images.ClassCount);
        foreach (int image in Enumerable.Range(0, Images.Count).Where(image => digits.Contains(Images.Labels[image])))
        {
            counts.Add(Images.Labels[image], Probabilities[image]);
        }

        return ModelMetrics.Of(counts);
    }

    public (int Digit, double Probability) Predict(int image) => Probabilities[image].Index().MaxBy(digit => digit.Item);
}
