namespace FedActors.Torch.Native;

/// <summary>
/// Loads libtorch before TorchSharp looks for it. If TorchSharp does not find it, it copies half a gigabyte and then reports a
/// missing package.
/// </summary>
internal static class TorchLibrary
{
    private const string Wrapper = "libLibTorchSharp.so";

    /// <summary>Loads the libraries. TorchSharp later finds them by name among the loaded ones.</summary>
    /// <returns>Why libtorch cannot be loaded; null on success.</returns>
    public static string? Load()
    {
        string directory = Path.Combine(AppContext.BaseDirectory, "runtimes", "linux-x64", "native");
        try
        {
            NativeLibrary.Load(Path.Combine(directory, "libtorch.so"));
            if (!NativeLibrary.TryLoad(Path.Combine(directory, Wrapper), out _))
            {
                NativeLibrary.Load(ForOlderSystems(Path.Combine(directory, Wrapper)));
            }

            return null;
        }
        catch (Exception error) when (error is DllNotFoundException or BadImageFormatException or IOException or UnauthorizedAccessException)
        {
            return $"libtorch cannot be loaded on this system ({RuntimeInformation.OSDescription}, {RuntimeInformation.RuntimeIdentifier}): {error.Message.ReplaceLineEndings(" ")}";
        }
    }

    /// <summary>
    /// Returns a patched copy that an older libstdc++ can load. It is created once and moved into place atomically, because
    /// several processes may start at the same time.
    /// </summary>
    private static string ForOlderSystems(string original)
    {
        string copy = Path.Combine(AppContext.BaseDirectory, "older-systems", Wrapper);
        if (!File.Exists(copy) || File.GetLastWriteTimeUtc(copy) < File.GetLastWriteTimeUtc(original))
        {
            byte[] library = File.ReadAllBytes(original);
            SymbolVersions.Forgive(library, ["GLIBCXX_3.4.30", "GLIBCXX_3.4.32"]);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            string made = $"{copy}.{Environment.ProcessId}";
            File.WriteAllBytes(made, library);
            File.Move(made, copy, overwrite: true);
        }

        return copy;
    }
}
