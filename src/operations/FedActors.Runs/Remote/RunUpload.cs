namespace FedActors.Runs.Remote;

/// <summary>Uploads a run's code and initial model, because seed nodes cannot read this machine's files.</summary>
internal sealed class RunUpload(ClusterConnection cluster, CancellationToken cancellation) : IDisposable
{
    private PreparedCode? _code;
    private Task? _earlyUpload;

    /// <summary>Returns the run with the digests of its code and initial model.</summary>
    public FederationOptions Prepare(FederationOptions run)
    {
        run = run with { Model = run.Model with { Archive = null, PreparedWith = null } };
        if (run.Model.CodeFile is null || run.Data.IsOfFiles)
        {
            return NameCode(run);
        }

        // The trainer's settings describe this machine.
        return PrepareCode(WithOwnPython(run, cluster)) with { Trainer = new() };
    }

    /// <summary>Returns the run with the Python of the starter's kit, unless it names one itself.</summary>
    public static FederationOptions WithOwnPython(FederationOptions run, ClusterConnection cluster) =>
        run.Trainer.Python == new TrainerOptions().Python && cluster.Python is { } python
            ? run with { Trainer = run.Trainer with { Python = python } } : run;

    /// <summary>Uploads what a prepared run names.</summary>
    public void Send(FederationOptions run)
    {
        if (run.Model.From is { Digest: { } first } from)
        {
            TensorFile model = run.PackModel(from);
            cluster.Ask(client => client.KeepAsync(first, model, cancellation));
        }

        if (run.Model.Code is { Archive: not null })
        {
            (_earlyUpload ?? UploadAsync(_code!.Archive!, after: Task.CompletedTask)).GetAwaiter().GetResult();
        }
    }

    public void Dispose() => _code?.Dispose();

    private FederationOptions PrepareCode(FederationOptions run)
    {
        // Without an initial model, the code must run here to make one.
        if (run.Model.From is not { } from)
        {
            return WithRequiredCode(run);
        }

        if (run.Model.CodeDemand != CodeDemand.Same)
        {
            return NameCode(run);
        }

        bool isRequired = run.Model.Code is { IsRequired: true } || run.Model.Files is not [] || NamesCode(from);
        return isRequired ? WithRequiredCode(run) : WithOfferedCode(NameCode(run));
    }

    private FederationOptions NameCode(FederationOptions run) => LocalCode.NameIn(run, cluster.Messages.Warn);

    private static bool NamesCode(StartingModel from) =>
        !from.IsStored && ModelCard.Read(from.Open().Notes, from.Path).Code is not null;

    /// <summary>While the code starts, checks the run against its project, and then uploads the code.</summary>
    private FederationOptions WithRequiredCode(FederationOptions run)
    {
        _code = new PreparedCode(run.Model.CodeDemand == CodeDemand.Same ? CodePacker.Pack(run.Model) : null);
        FederationOptions named = WithArchive(NameCode(run), isRequired: true);
        Task allowed = Task.Run(() => cluster.Signer.Sign(named with { Trainer = new() }, cluster), cancellation);

        // An adapter has yet to add its server's record.
        _earlyUpload = _code.Archive is { } archive && !run.Model.IsAdapted ? UploadAsync(archive, after: allowed) : null;
        FederationOptions ready = Initialise(named, allowed);
        allowed.GetAwaiter().GetResult();
        return WithArchive(ready, isRequired: true);
    }

    /// <summary>A run file of release 0.4.0 is for code that the sites have installed, so it can do without the upload.</summary>
    private FederationOptions WithOfferedCode(FederationOptions run)
    {
        if (run.Model.Code?.Digest is null)
        {
            return run;
        }

        try
        {
            _code = new PreparedCode(CodePacker.Pack(run.Model));
            return WithArchive(Initialise(run, allowed: Task.CompletedTask), isRequired: false);
        }
        catch (MalformedInputException error)
        {
            cluster.Messages.Warn($"the code is not sent, so only sites that have installed it can take part. {error.Message}");
            return run;
        }
    }

    private FederationOptions Initialise(FederationOptions run, Task allowed)
    {
        FederationOptions ready = OwnCode.Initialise(_code!, run, LearnShape, cluster.Messages);
        if (_code!.Archive is { } archive)
        {
            OwnCode.List(run.Model, archive, cluster.Messages);
        }

        return ready;

        InputShape LearnShape()
        {
            allowed.GetAwaiter().GetResult();
            return cluster.Module.LearnShape(run, cancellation);
        }
    }

    private FederationOptions WithArchive(FederationOptions run, bool isRequired)
    {
        if (_code?.Archive is not { } archive)
        {
            return run;
        }

        RunCode named = run.Model.Code! with { Archive = $"{archive.Digest}", IsRequired = isRequired };

        // The digest of installed code does not cover further files, so no installed copy may stand in for them.
        named = run.Model.Files is [] ? named : named with { Digest = named.Archive };
        return run with { Model = run.Model with { Code = named } };
    }

    private async Task UploadAsync(CodeArchive archive, Task after)
    {
        await after.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        cluster.Ask(client => client.KeepCodeAsync(archive.Digest, archive.Bytes).WaitAsync(cancellation));
    }
}
