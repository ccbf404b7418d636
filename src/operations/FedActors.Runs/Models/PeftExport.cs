namespace FedActors.Runs.Models;

/// <summary>Writes a model's adapter as a directory that <c>from_pretrained</c> in the PEFT library can load.</summary>
internal static class PeftExport
{
    /// <param name="source">A description of where the model came from, for error messages.</param>
    /// <returns>The path of the file with the adapter's tensors.</returns>
    /// <exception cref="MalformedInputException">
    /// The model has no adapter, or the run also trained tensors outside the adapter.
    /// </exception>
    public static string Write(WeightsFile model, string directory, string source)
    {
        if (model.Roles is not { Adapter: { } adapter })
        {
            throw new MalformedInputException(
                source, "the file does not contain a peft adapter. For future runs, pass a peft model with one active adapter "
                    + "to fedactors.tasks and, on a cluster, create the initial model with \"fedactors model first\". To get "
                    + "the adapter from this file, or if you use prompt tuning, call fedactors.load(model, "
                    + "FILE).save_pretrained(FOLDER) in Python.");
        }

        if (adapter.Lacks is [_, ..] trained)
        {
            throw new MalformedInputException(source, $"the run also trained {TensorPatterns.Some(trained, 3)}, which the "
                + "adapter does not include. List their modules in the adapter's modules_to_save, or export the whole model "
                + "with --format safetensors.");
        }

        Dictionary<string, StoredTensor> named =
            model.Stored.Tensors.ToDictionary(tensor => tensor.Name, StringComparer.Ordinal);
        StoredTensor FindTensor(string name) => named.GetValueOrDefault(name)
            ?? throw new MalformedInputException(source, $"the adapter tensor {name} is missing. Export the model again.");
        StoredTensor[] tensors = [.. adapter.Names.Select(pair => FindTensor(pair.Key).Named(pair.Value))];
        string file = Path.GetFullPath(Path.Combine(directory, "adapter_model.safetensors"));
        var weights = new TensorFile(tensors, new Dictionary<string, string> { ["format"] = "pt" });
        using var files = new ResultFiles();
        files.CreateFolder(directory);
        files.Add(Path.Combine(directory, "adapter_config.json"), adapter.Config);
        files.Add(file, content => weights.Write(content.Write));
        files.Commit();
        return file;
    }
}
