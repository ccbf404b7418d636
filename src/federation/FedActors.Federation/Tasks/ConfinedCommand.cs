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

        string entry = Path.GetFullPath(LocalCode.PathOf(model)!), folder = Path.GetDirectoryName(entry)!;

        // Installed code may lie in the kit, whose folder stays unreadable.
        string[] files = trainer.CarriedFolder is not null ? []
            : [.. LocalCode.Of(model)!.Files.Select(file => file.Name), Path.ChangeExtension(entry, "deps.json")];

        // The adapter reads the protections that an NVFlare job demands from the folder above these.
        bool isInJob = model.Kind == ModelKind.Nvflare && Path.GetFileName(folder) is "custom" or "src";
        string code = trainer.CarriedFolder ?? (isInJob ? Path.GetDirectoryName(folder)! : folder);
        SandboxOptions sandbox =
            trainer.Sandbox with { DataSets = trainer.Sandbox.DataSets.Concat(SandboxSettings.PathsOf(options.Data)) };
        var needs = new Confinement(sandbox, Path.GetFullPath(code))
        {
            IsCarried = trainer.CarriedFolder is not null,
            MayUseGpu = options.Device != TrainingDevice.Cpu,
            Ended = trainer.RunEnded,
            Readable =
            [
                .. files.Select(file => Path.Combine(folder, file)), .. SandboxEnvironment.Libraries,
                .. new[] { model.From?.Path, model.Checkpoint }.OfType<string>().Where(File.Exists),
            ],
        };
        return sandbox.Kind != SandboxKind.BuiltIn || !SystemCalls.AreKnown ? command with { Confinement = needs }
            : model.IsOfScript ? TrainerRuntimes.OfPython(command, needs) : TrainerRuntimes.OfTorch(command, needs);
    }
}
