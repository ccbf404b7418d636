namespace FedActors.Federation.Tasks;

/// <summary>Starts a site's installed script through PyTorch's own launcher, if <c>trainer.torchrun</c> asks for it.</summary>
internal static class TorchrunCommand
{
    private const string Setting = "trainer.torchrun";

    // Rank 0 inherits the pipe, which a redirection would take away, and which a restarted rank would find in mid-frame.
    private static readonly string[] FixedOptions = ["--max-restarts=0", "--redirects=0", "--tee=0"];

    /// <exception cref="MalformedInputException">The site has set a limit that would not apply to the ranks.</exception>
    public static TrainerCommand Wrap(TrainerCommand script, FederationOptions options)
    {
        TrainerOptions trainer = options.Trainer;
        if (!IsUsed(options))
        {
            return script;
        }

        if (trainer.Sandbox.InstalledCode)
        {
            throw new MalformedInputException(Setting,
                "the ranks need sockets, which the sandbox denies. Remove this setting or trainer.sandbox.installed-code.");
        }

        if (trainer.MemoryBytesMax is not null)
        {
            throw new MalformedInputException(Setting,
                "trainer.memory-max would not apply to the ranks. Remove it, and limit the node's service or container.");
        }

        return script with
        {
            Arguments = ["-m", "torch.distributed.run", .. trainer.Torchrun, .. FixedOptions, .. script.Arguments],
            Environment = new Dictionary<string, string>(script.Environment) { ["FEDACTORS_RANKS"] = "1" },
        };
    }

    public static IEnumerable<string> Describe(FederationOptions options)
    {
        if (IsUsed(options))
        {
            yield return $"torchrun {string.Join(' ', options.Trainer.Torchrun)} starts the script";
        }
        else if (options.Trainer.Torchrun is not [])
        {
            yield return $"{Setting} applies only to an installed Python script, so this code runs as one process";
        }
    }

    private static bool IsUsed(FederationOptions options) =>
        options is { Model.Kind: ModelKind.Python, Trainer: { Torchrun: not [], CarriedFolder: null } };
}
