namespace FedActors.Federation.Code;

/// <summary>A script or assembly on this machine, with the local modules that it uses. Reading it executes nothing.</summary>
/// <param name="Files">The file itself, and then its modules by their paths from its folder.</param>
internal sealed record LocalCode(RunCode Code, IReadOnlyList<(string Name, Sha256Digest Digest)> Files)
{
    private const int ShownMax = 20;

    /// <summary>Returns null if the settings name no code, or if the file is not on this machine.</summary>
    /// <exception cref="MalformedInputException">A file cannot be read.</exception>
    public static LocalCode? Of(ModelOptions model)
    {
        string? entry = PathOf(model);
        if (!File.Exists(entry))
        {
            return null;
        }

        try
        {
            string folder = Path.GetDirectoryName(entry)!;
            IEnumerable<string> modules = model.Kind switch
            {
                ModelKind.Module => AssemblyReferences.Of(entry),
                ModelKind.Flower => PythonImports.OfFlowerApp(entry),
                ModelKind.Torchscript => [],
                _ => PythonImports.OfScript(entry),
            };
            (string Name, Sha256Digest Digest)[] files =
            [
                .. modules.Select(file => (Name: Path.GetRelativePath(folder, file).Replace('\\', '/'), DigestOf(file, model)))
                    .OrderBy(file => file.Name, StringComparer.Ordinal).Prepend((Path.GetFileName(entry), DigestOf(entry, model))),
            ];

            // The first file's name is left out, so that a site may rename its copy.
            string listing = string.Concat(files.Select((file, i) => $"{file.Digest} {(i == 0 ? "" : file.Name)}\n"));
            return new(RunCode.NamedBy(model)! with { Digest = $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(listing))}" }, files);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(entry, $"the code cannot be read: {error.Message} Check its permissions.");
        }
    }

    /// <summary>Returns the path of the code's first file. A Flower app may be named by its folder.</summary>
    public static string? PathOf(ModelOptions model) => model.Kind == ModelKind.Flower && Directory.Exists(model.Script)
        ? Path.Combine(model.Script, RunCode.FlowerProject) : model.CodeFile;

    /// <summary>Names a cluster run's code by its digest, so that the sites can compare their own with it.</summary>
    /// <param name="warn">Called if the file is not on this machine.</param>
    public static FederationOptions NameIn(FederationOptions run, Action<string> warn)
    {
        if (run.Model.Archive is { } packed)
        {
            CodeArchive code = File.Exists(packed) ? CodeArchive.Open(packed, digest: null)
                : throw new MalformedInputException("model.archive", $"{packed} does not exist. Copy the whole kit.");
            if (RunCode.NamedBy(run.Model) is { } named && named.Name != code.Entry.File)
            {
                throw new MalformedInputException("model.archive", $"it holds {code.Entry.File}, but the run names {named.Name}. "
                    + "Restore that setting, and send other code in a new run with `fedactors start`.");
            }

            string digest = $"{code.Digest}";
            var sent = new RunCode(code.Entry.File) { Digest = digest, Archive = digest, IsRequired = true };
            return run with { Model = run.Model.WithCode(sent) };
        }

        ModelOptions model = run.Model.WithCode(run.Model.CodeDemand == CodeDemand.Any ? null : Of(run.Model)?.Code);
        if (model.Code is { Digest: null, Name: var name })
        {
            warn($"{model.CodeFile} is not on this machine, so the sites check only that their file is called {name}. Put the "
                + "file there to have its content compared too.");
        }

        return run with { Model = model };
    }

    /// <summary>Lists the files with their digests, so that two people can find the file in which their copies differ.</summary>
    public override string ToString() => $"code {Code.Label} consists of "
        + string.Join(", ", Files.Take(ShownMax).Select(file => $"{file.Name} ({file.Digest.Short})"))
        + (Files.Count > ShownMax ? $" and {Files.Count - ShownMax} more files" : "");

    private static Sha256Digest DigestOf(string file, ModelOptions model)
    {
        if (model.IsOfScript)
        {
            return Sha256Digest.Of(Encoding.Latin1.GetBytes(PythonImports.SourceOf(file)));
        }

        using FileStream content = File.OpenRead(file);
        return Sha256Digest.Parse(Convert.ToHexStringLower(SHA256.HashData(content)));
    }
}
