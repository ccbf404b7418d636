namespace FedActors.Federation.Tasks;

/// <summary>Decides whether a trainer is confined, and what it may read.</summary>
internal static class ConfinedCommand
{
    public static TrainerCommand Of(TrainerCommand command, FederationOptions options)
    {
        (TrainerOptions trainer, ModelOptions model) = (options.Trainer, options.Model);
        if (model.IsBuiltInNetwork || (trainer.CarriedFolder is null && !trainer.Sandbox.InstalledCode))
        {
            return command;
        }

        if (trainer.IsOwnTrial && !trainer.ConfinesTrial)
        {
            return command with { Directory = trainer.CarriedFolder };
        }

        string entry = Path.GetFullPath(LocalCode.PathOf(model)!), folder = Path.GetDirectoryName(entry)!;

        // Installed code may lie in the kit, whose folder stays unreadable.
        string[] files = trainer.CarriedFolder is not null ? []
            : [.. LocalCode.Of(model)!.Files.Select(file => file.Name), Path.ChangeExtension(entry, "deps.json")];

        // The adapter reads the protections that an NVFlare job demands from the folder above these.
        bool isInJob = model.Kind == ModelKind.Nvflare && Path.GetFileName(folder) is "custom" or "src";
        string code = trainer.CarriedFolder ?? (isInJob ? Path.GetDirectoryName(folder)! : folder);
        SandboxOptions sandbox =
            trainer.Sandbox with { DataSets = trainer.Sandbox.DataSets.Concat(options.Data.ListPaths()) };
        var needs = new Confinement(sandbox, Path.GetFullPath(code))
        {
            IsCarried = trainer.CarriedFolder is not null && !trainer.IsOwnTrial,
            Copied = trainer.CarriedFolder is null ? [] : ListSentFiles(Path.GetFullPath(code), sandbox),
            MayUseGpu = options.Device != TrainingDevice.Cpu,
            Ended = trainer.RunEnded,
            Readable =
            [
                .. files.Select(file => Path.Combine(folder, file)), .. SandboxEnvironment.Libraries,
                .. new[] { model.From?.Path, model.Checkpoint }.OfType<string>().Where(File.Exists),
            ],
        };
        bool isBuiltIn = sandbox.Kind == SandboxKind.BuiltIn && SystemCalls.AreKnown;

        // Even without a sandbox the code gets another HOME, in which Python would not find the user's packages.
        if (model.IsOfScript && (isBuiltIn || sandbox.Kind == SandboxKind.None))
        {
            return TrainerRuntimes.OfPython(command, needs);
        }

        return isBuiltIn ? TrainerRuntimes.OfTorch(command, needs) : command with { Confinement = needs };
    }

    /// <summary>Leaves out the site's data, and the initial model that the node keeps there under the name of a digest.</summary>
    private static string[] ListSentFiles(string folder, SandboxOptions sandbox)
    {
        string[] data = [.. sandbox.DataSets.Select(path => Path.GetFullPath(path))];
        return [.. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Except(data)
            .Select(file => Path.GetRelativePath(folder, file))
            .Where(name => name.Split('.') is not [var stem, "safetensors"] || Sha256Digest.ReadName(stem) is null)];
    }
}
