namespace FedActors.Cli.Local;

/// <summary>Gives a new federation what it needs for a first run with the user's code.</summary>
internal sealed class InitCode(LocalFederation federation)
{
    public const string FirstModel = "first.safetensors";
    private const string Archive = "code.tar", Inputs = "code-inputs.txt", Shape = "code-shape.json";

    /// <summary>Puts the packed code and its initial model into the seed node's kit, which submits them when it starts.</summary>
    /// <param name="agreed">The shape of the sites' examples; null if init has read none.</param>
    public CodeArchive Pack(FederationOptions run, InputShape? agreed)
    {
        if (run.Model.CodeDemand != CodeDemand.Same)
        {
            throw new UsageException("model.code says that the sites have their own code, but --model sends it. Remove one.");
        }

        if (agreed is not null)
        {
            ResultFiles.Write(InKit(Shape), JsonSerializer.Serialize(agreed, AgreementJson.Default.InputShape));
        }

        ResultFiles.Append(federation.SeedFile, "\n# The first run's code, which this seed node passes on and never loads.\n"
            + $"model.archive = {Archive}\nmodel.from = {FirstModel}\n");
        return Write(run, CodePacker.Pack(run.Model));
    }

    /// <summary>Packs the code of run.conf again if it or its settings have changed, unless the run has begun.</summary>
    public void Refresh(IReadOnlyList<NodeOptions> nodes)
    {
        if (!File.Exists(InKit(Inputs)) || !File.Exists(federation.RunFile) || nodes is [])
        {
            return;
        }

        FederationOptions run = TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(federation.RunFile, []));
        if (run.Model.CodeDemand != CodeDemand.Same || !File.Exists(LocalCode.PathOf(run.Model)))
        {
            return;
        }

        string before = File.ReadAllText(InKit(Inputs));
        if (HasBegun(run.Name))
        {
            ErrorLine.Warn(CodePacker.HasDigest(run.Model, before.Split(' ')[0]) ? [] : [$"{run.Model.CodeFile} has changed, but "
                + $"run {run.Name} keeps its first code. To train the new code, change name in {federation.RunFile}."]);
        }
        else if (CodePacker.Pack(run.Model) is var packed && InputsOf(run, packed) != before)
        {
            CodeArchive code = Write(run with { Trainer = nodes[0].Federation.Trainer }, packed);
            foreach (SiteRecords site in InitProject.Trusting(federation))
            {
                site.Approve(code, run.Name, LocalFederation.OperatorName, "fedactors up was given this code");
            }
        }
    }

    /// <summary>Lets an added site approve the code of the first run, if that run brings any.</summary>
    public void ApproveAt(string site)
    {
        if (File.Exists(InKit(Archive)))
        {
            string run = ConfigurationLoader.LoadPart(federation.SeedFile, []).String("name", federation.Name);
            SiteRecords.Read(federation.NodeFileOf(site), []).Approve(CodeArchive.Open(InKit(Archive), digest: null), run,
                LocalFederation.OperatorName, "fedactors init was given this code");
        }
    }

    /// <summary>Lets later commands make initial models with the Python that was given to <c>init</c>.</summary>
    public void RememberPython(TrainerOptions trainer)
    {
        if (trainer.Python != new TrainerOptions().Python)
        {
            ResultFiles.Append(Path.Combine(federation.OperatorKit, KitDirectory.ConfigurationFile(PeerRole.Operator)),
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

    private static string InputsOf(FederationOptions run, CodeArchive packed) =>
        $"{packed.Digest} {PreparedCode.DigestOfInputs(run)} {run.Seed} {run.Model.From} {InputShape.StatedBy(run.Data)}";

    private string InKit(string name) => Path.Combine(federation.KitOf(LocalFederation.SeedName), name);

    private CodeArchive Write(FederationOptions run, CodeArchive packed)
    {
        using var code = new PreparedCode(packed);
        MessageSink messages = new Terminal(reservesOutput: false).Messages;

        // Only code that is required runs with a given model, and that needs the shape of the sites' examples.
        RunCode? sent = run.Model.Code is { } named ? named with { IsRequired = File.Exists(InKit(Shape)) } : null;
        StartingModel first =
            OwnCode.Initialise(code, run with { Model = run.Model with { Code = sent } }, AgreedShape, messages).Model.From!;
        OwnCode.List(run.Model, code.Archive!, messages);

        // If this is interrupted, the next start packs again.
        ResultFiles.Write(InKit(Inputs), "");
        CodeArchive archive = code.Archive!;
        ResultFiles.Write(InKit(Archive), file => file.Write(archive.Bytes.Span));
        using FileStream weights = File.OpenRead(first.Open().Path);
        DurableFile.Replace(InKit(FirstModel), weights.CopyTo, isDurable: false);
        ResultFiles.Write(InKit(Inputs), InputsOf(run, packed));
        return archive;
    }

    private InputShape AgreedShape() => File.Exists(InKit(Shape))
        ? JsonSerializer.Deserialize(File.ReadAllText(InKit(Shape)), AgreementJson.Default.InputShape)!
        : throw new UsageException("init has read no data, so the network's inputs and outputs are unknown. Pass --model to "
            + $"`fedactors start` when the sites have joined, or add {InputShape.HowToState}.");

    private bool HasBegun(string run)
    {
        StoreAddress address = federation.ReadStoreAddress();
        if (address is StoreAddress.Sqlite local && !File.Exists(local.DatabasePath))
        {
            return false;
        }

        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        return store.LastEntry(run) is not null;
    }
}
