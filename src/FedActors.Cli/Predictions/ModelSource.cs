namespace FedActors.Cli.Predictions;

/// <summary>The options that name a model file, and the schema to use with it.</summary>
internal static class ModelSource
{
    private static readonly Option<string?> Model = Options.Text("--model", "FILE", "A model's safetensors file, or the "
        + "directory in which fedactors run saved the model (--out).");
    private static readonly Option<string?> SchemaFile = Options.Text("--schema", "FILE.json", "A JSON file that lists the "
        + "model's columns and classes, if the model file does not record them. "
        + "See docs/reference/output-files.md#model-files for an example.");

    public static IReadOnlyList<Option> Chosen { get; } = [Model, SchemaFile];

    public static bool IsNamed(ParseResult parsed) => parsed.GetValue(Model) is not null;

    /// <exception cref="UsageException">No file is named, or the file does not exist.</exception>
    public static SavedModel Open(ParseResult parsed)
    {
        string path = parsed.GetValue(Model) ?? throw new UsageException("specify the model with --model FILE.safetensors.");
        if (!Path.Exists(path))
        {
            throw new UsageException($"--model is {path}, which does not exist. `{CommandText.Of("up", "DIR")}` saves a run's "
                + $"model in DIR/results, and `{CommandText.Of("results", "--kit", "KIT", "--to", "DIR")}` fetches it from a "
                + "cluster with an operator's kit.");
        }

        return SavedModel.Open(path, parsed.GetValue(SchemaFile));
    }
}
