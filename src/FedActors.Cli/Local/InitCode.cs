namespace FedActors.Cli.Local;

/// <summary>Gives a new federation what it needs for a first run with the user's code.</summary>
internal sealed class InitCode(LocalFederation federation)
{
    public const string FirstModel = "first.safetensors";
    private const string Archive = "code.tar";

    /// <summary>Puts the packed code and its initial model into the seed node's kit, which submits them when it starts.</summary>
    public CodeArchive Pack(FederationOptions run, Func<InputShape> agreed)
    {
        if (run.Model.CodeDemand != CodeDemand.Same)
        {
            throw new UsageException("model.code says that the sites have their own code, but --model sends it. Remove one.");
        }

        string kit = federation.KitOf(LocalFederation.SeedName);
        using var code = new PreparedCode(CodePacker.Pack(run.Model));
        OwnCode.Initialise(code, run, agreed, Console.Out);
        OwnCode.List(run.Model, code.Archive!, Console.Out);
        File.WriteAllBytes(Path.Combine(kit, Archive), code.Archive!.Bytes.Span);
        File.AppendAllText(federation.SeedFile, "\n# The first run's code, which this seed node passes on and never loads.\n"
            + $"model.archive = {Archive}\n");
        if (run.Model.From is null)
        {
            File.Copy(code.InitialModel, Path.Combine(kit, FirstModel));
            File.AppendAllText(federation.SeedFile, $"model.from = {FirstModel}\n");
        }

        return code.Archive;
    }

    /// <summary>Lets later commands make initial models with the Python that was given to <c>init</c>.</summary>
    public void RememberPython(TrainerOptions trainer)
    {
        if (trainer.Python != new TrainerOptions().Python)
        {
            File.AppendAllText(Path.Combine(federation.OperatorKit, KitDirectory.ConfigurationFile(PeerRole.Operator)),
                "\n# The Python with which `fedactors start` makes initial models.\n"
                + $"operator.python = {HoconText.Quoted(trainer.Python)}\n");
        }
    }

    /// <summary>Writes the initial model of installed code, and records a Flower server for the sites.</summary>
    public void WriteInstalled(FederationOptions site, string model)
    {
        LocalCode? code = LocalCode.Of(site.Model);
        string[] records = site.Model.Kind != ModelKind.Flower || code is null ? []
            : [.. federation.Sites.Select(name => ServerRecord.PathIn(federation.KitOf(name), code))];
        ModelFirstCommand.Write(
            records is [] ? site : site with { Trainer = ServerRecord.Writing(site.Trainer, records[0]) }, model);
        records.Skip(1).ToList().ForEach(copy => File.Copy(records[0], copy));
        Console.Out.WriteLine(Screen.Printable($"The sites run your files in place, as their own: {code}."));
    }
}
