namespace FedActors.Torch.Native;

/// <summary>
/// Loads libtorch before TorchSharp searches for it. If TorchSharp's own search fails, it copies half a gigabyte of files and
/// then reports a missing package.
/// </summary>
internal static class TorchLibrary
{
    private const string Wrapper = "libLibTorchSharp.so";

    /// <summary>Loads the native libraries. TorchSharp later finds them by name, because they are already loaded.</summary>
    /// <returns>The reason why libtorch cannot be loaded, or null on success.</returns>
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
    /// Returns the path of a patched copy of the library that works with an older libstdc++. The copy is created once and moved
    /// into place atomically, because several processes may start at the same time.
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
