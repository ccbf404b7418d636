namespace FedActors.Data.Published;

/// <summary>
/// Finds the four files of an MNIST-like data set. Their names vary by source, as in <c>train-images-idx3-ubyte</c> and
/// <c>train-images.idx3-ubyte</c>. A name may also be in upper case or end in .gz, and each file may be in a folder of the same
/// name.
/// </summary>
internal static class MnistFiles
{
    private const string Compressed = ".gz";

    /// <summary>Returns the path of the file with the given name, or with a known variant of it.</summary>
    /// <param name="name">The file's original name, without .gz.</param>
    /// <exception cref="MalformedInputException">The file is missing. The message says what to rename or download.</exception>
    public static string Locate(string directory, string name)
    {
        string plain = Path.Combine(directory, name), compressed = plain + Compressed;
        if (File.Exists(plain) || File.Exists(compressed))
        {
            return File.Exists(plain) ? plain : compressed;
        }

        // Sort the files so that every machine picks the same one. A plain file sorts before its compressed copy.
        string[] files = [.. FilesIn(directory).Order(StringComparer.Ordinal)];
        return files.FirstOrDefault(file => Spelling(file) == name) ?? throw new MalformedInputException(plain, Missing(directory, name, files));
    }

    private static IEnumerable<string> FilesIn(string directory)
    {
        if (!Directory.Exists(directory))
        {
            return [];
        }

        IEnumerable<string> folders = Directory.EnumerateDirectories(directory).Where(folder => Spelling(folder).EndsWith("-ubyte", StringComparison.Ordinal));
        return Directory.EnumerateFiles(directory).Concat(folders.SelectMany(Directory.EnumerateFiles));
    }

    private static string Missing(string directory, string name, string[] files)
    {
        string[] words = name.Split('-')[..2];
        string? similar = files.FirstOrDefault(file => words.All(word => Spelling(file).Contains(word, StringComparison.Ordinal)));
        string remedy = similar is null ? "" : $"If {Path.GetRelativePath(directory, similar)} is that file, rename it to {name}{(IsCompressed(similar) ? Compressed : "")}. ";
        return $"neither {name} nor {name}{Compressed} is in the directory {directory}. {remedy}For Fashion-MNIST, run "
            + $"\"fedactors data fashion-mnist --to {directory}\". For another data set, name its folder with --data.";
    }

    /// <summary>Normalises a file name to the spelling used by the original data set.</summary>
    private static string Spelling(string path)
    {
        string name = Path.GetFileName(path).ToLowerInvariant();
        name = (IsCompressed(name) ? name[..^Compressed.Length] : name).Replace('.', '-').Replace('_', '-').Replace(' ', '-');
        return name.StartsWith("test-", StringComparison.Ordinal) ? $"t10k-{name[5..]}" : name;
    }

    private static bool IsCompressed(string path) => path.EndsWith(Compressed, StringComparison.OrdinalIgnoreCase);
}
