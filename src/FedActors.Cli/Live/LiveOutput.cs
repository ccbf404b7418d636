namespace FedActors.Cli.Live;

/// <summary>Keeps the model that an earlier live run has left in the output folder.</summary>
internal static class LiveOutput
{
    private const string FileName = "earlier-model.safetensors";

    /// <summary>Renames the model, because beside a later run's logs it would pass for that run's result.</summary>
    public static void SetModelAside(string output)
    {
        string model = Path.Combine(output, SavedModel.FileName), kept = Path.Combine(output, FileName);
        if (!File.Exists(model))
        {
            return;
        }

        DurableFile.Move(model, kept);
        Terminal.Errors.Note($"the earlier run's model is now {kept}");
    }
}
