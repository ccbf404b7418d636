namespace FedActors.Federation.Tasks;

/// <summary>Uses a trainer process to compute predictions for a model that FedActors cannot evaluate itself.</summary>
internal sealed class NetworkScorer : IDisposable
{
    private readonly TrainerProcesses _processes;
    private readonly ModelVector _model;
    private readonly Schema _schema;

    private NetworkScorer(TrainerProcesses processes, ModelVector model, Schema schema) => (_processes, _model, _schema) = (processes, model, schema);

    /// <param name="architecture">The architecture recorded in the model file; null if there is none.</param>
    /// <param name="run">A configuration that specifies the trainer; null if the model file specifies it.</param>
    /// <exception cref="MalformedInputException">
    /// Neither the model file nor a configuration specifies the trainer, or the weights belong to a different neural network.
    /// </exception>
    public static NetworkScorer Open(string file, ModelArchitecture? architecture, Schema schema, FederationOptions? run)
    {
        FederationOptions options = run ?? FederationReader.ReadText(architecture is null
            ? throw new MalformedInputException(file, "this model needs your script or module, but the model file does not "
                + "identify it. Specify the configuration used for training with --config FILE.conf.")
            : $"model {{ kind = {architecture.Kind}{(architecture.Layers is null ? "" : $", layers = [{string.Join(", ", architecture.Layers.Select(layer => $"\"{layer}\""))}]")} }}, data {{ source = declared, declared {{ picture = [{string.Join(", ", schema.Picture!.ToArray())}], classes = {schema.OutputCount} }} }}", file);
        TrainerProcesses processes = ProcessTask.Start(options, schema.Picture, schema.FeatureCount, schema.OutputCount);
        try
        {
            StartingModel weights = new StartingModel(Path.GetFullPath(file)).Identified(out _);
            return new NetworkScorer(processes, ProcessModel.Of(processes, options.Model with { From = weights }).First, schema);
        }
        catch
        {
            processes.Dispose();
            throw;
        }
    }

    public void Score(float[] features, double[] scores)
    {
        int classes = _schema.OutputCount, rows = scores.Length / classes;
        float[] answers = _processes.Answer(ExampleSet.Classification(features, _schema.FeatureCount, new int[rows], classes), _model.Values);
        for (int i = 0; i < scores.Length; i++)
        {
            scores[i] = answers[(i / classes * (classes + 1)) + 1 + (i % classes)];
        }
    }

    public void Dispose() => _processes.Dispose();
}
