namespace FedActors.Federation.SiteEvaluation;

/// <summary>Locates a node's personalised models, one file for each run.</summary>
internal static class PersonalFiles
{
    // File systems limit names to 255 bytes.
    private const int NameLengthMax = 200;

    /// <summary>Returns the path of a run's model. The file and its directory may not exist yet.</summary>
    /// <param name="state">The node's state directory.</param>
    public static string Locate(string state, string runId)
    {
        string directory = Path.Combine(state, "own-models"), name = Uri.EscapeDataString(runId);
        string path = Path.Combine(directory, $"{name}.safetensors");
        bool isReserved = OperatingSystem.IsWindows() && FileNames.IsReservedByWindows(name);
        return name.Length > NameLengthMax || isReserved || FileNames.IsTakenInOtherCase(path)
            ? Path.Combine(directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(runId))}.safetensors")
            : path;
    }
}
