namespace FedActors.Federation.Tasks;

/// <summary>Uses a trainer process to compute predictions for a model that FedActors cannot evaluate itself.</summary>
internal sealed class NetworkScorer(TrainerProcesses processes, ModelVector model, Schema schema) : IDisposable
{
    public NetworkScores Scores { get; } =
        new(schema, examples => processes.Answer(examples, model.Values), processes.Ready.MixesRows);

    /// <param name="run">The options that specify the trainer.</param>
    /// <param name="heard">Receives the trainer's output.</param>
    /// <exception cref="MalformedInputException">The weights belong to a different neural network.</exception>
    public static NetworkScorer Open(string file, Schema schema, FederationOptions run, Action<string> heard)
    {
        int batchSize = ModelCard.Read(new WeightsFile(file).Notes, file).BatchSize;
        TrainerProcesses processes = ProcessTask.Start(run, NetworkScores.StartOf(schema) with { BatchSize = batchSize });
        try
        {
            processes.Output.Heard = heard;
            StartingModel weights = new StartingModel(Path.GetFullPath(file)).Identified(out _);
            ModelVector model = ProcessModel.Of(processes, run.Model with { From = weights }, trains: false).First;
            return new NetworkScorer(processes, model, schema);
        }
        catch
        {
            processes.Dispose();
            throw;
        }
    }

    /// <summary>Returns the options for a built-in network, or null if the architecture is not one.</summary>
    public static FederationOptions? OptionsOf(ModelArchitecture? architecture) =>
        Enum.TryParse(architecture?.Kind, ignoreCase: true, out ModelKind kind)
        && new ModelOptions { Kind = kind, Layers = architecture!.Layers ?? ConvolutionalNetwork.Usual } is { IsBuiltInNetwork: true } model
            ? FederationReader.Plain.ReadText("", "the defaults") with { Model = model } : null;

    /// <summary>Returns the schema of a run on images whose classes have numbers instead of names, or null.</summary>
    public static Schema? ImageSchemaOf(FederationOptions run)
    {
        SiteExamples? loaded = run.Data.Source == DataSource.Idx ? ExampleSources.Require(run) : null;
        IEnumerable<int> classes = run.Data.Idx.Classes is [_, ..] chosen ? chosen
            : Enumerable.Range(0, loaded?.Test.ClassCount ?? run.Data.Declared.Classes);
        return (loaded?.Test.Picture ?? PictureShape.Of(run.Data.Declared.Picture)) is { } picture
            ? LabelledImages.SchemaOf(picture, loaded?.ClassNames ?? [.. classes.Select(label => $"{label}")]) : null;
    }

    /// <summary>Returns the model's file with the statistics of batch normalisation of the examples.</summary>
    public TensorFile Adapt(WeightsFile file, ModelAdaptation examples) =>
        examples.Apply(file, model, (sample, values) => new ProcessEvaluator(processes, 0, sample).MeasureStatistics(values));

    public void Dispose() => processes.Dispose();
}
