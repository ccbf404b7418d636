namespace FedActors.Node.Machine;

/// <summary>Names the device that a node offers to networks, without loading a framework.</summary>
internal static class DeviceName
{
    private const string NvidiaFolder = "/proc/driver/nvidia/gpus", ModelField = "Model:";

    /// <param name="gpus">The folder in which NVIDIA's driver describes each GPU.</param>
    public static string Find(TrainingDevice device, string gpus = NvidiaFolder) => device switch
    {
        TrainingDevice.Cpu => "cpu",
        TrainingDevice.Mps => "mps",
        _ when ReadModel(gpus) is { } model => MachineReport.Bound(model),
        TrainingDevice.Cuda => "cuda",
        _ when OperatingSystem.IsWindows() && File.Exists(Path.Combine(Environment.SystemDirectory, "nvcuda.dll")) => "cuda",
        _ => "cpu",
    };

    private static string? ReadModel(string gpus)
    {
        try
        {
            string? first = Directory.Exists(gpus) ? Directory.GetDirectories(gpus).Min(StringComparer.Ordinal) : null;
            return first is null ? null : File.ReadLines(Path.Combine(first, "information"))
                .FirstOrDefault(line => line.StartsWith(ModelField, StringComparison.Ordinal))?[ModelField.Length..].Trim();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
