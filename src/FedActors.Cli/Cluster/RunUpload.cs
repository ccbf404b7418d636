namespace FedActors.Cli.Cluster;

/// <summary>Uploads a run's code and initial model, because seed nodes cannot read this machine's files.</summary>
/// <param name="python">The kit's default for <c>trainer.python</c>, or null.</param>
internal sealed class RunUpload(ClusterConnection cluster, string? python)
{
    /// <summary>Returns the run with the digests of what was uploaded.</summary>
    public FederationOptions Send(FederationOptions run)
    {
        run = run with { Model = run.Model with { Archive = null } };
        if (run.Model.CodeFile is null || run.Data.IsOfFiles)
        {
            return WithModel(Named(run));
        }

        var usual = new TrainerOptions();
        run = run.Trainer.Python != usual.Python || python is null
            ? run : run with { Trainer = run.Trainer with { Python = python } };
        // The trainer's settings describe this machine.
        return (run.Model.From is null ? WithNewModel(run) : WithModel(WithOfferedCode(Named(run)))) with { Trainer = usual };
    }

    private static FederationOptions Named(FederationOptions run) => LocalCode.NameIn(run, warning => ErrorLine.Warn([warning]));

    private FederationOptions WithNewModel(FederationOptions run)
    {
        using var code = new PreparedCode(run.Model.CodeDemand == CodeDemand.Same ? CodePacker.Pack(run.Model) : null);
        RequireSupport(cluster);
        run = OwnCode.Initialise(code, Named(run), () => SiteShape.Of(run, cluster), Console.Error);
        return WithModel(code.Archive is { } archive ? WithCode(run, archive, isRequired: true) : run);
    }

    /// <summary>
    /// A run with its own initial model may be for code that the sites have installed, so it does not depend on the upload.
    /// </summary>
    private FederationOptions WithOfferedCode(FederationOptions run)
    {
        if (run.Model is not { CodeDemand: CodeDemand.Same, Code.Digest: not null })
        {
            return run;
        }

        try
        {
            RequireSupport(cluster);
            using var code = new PreparedCode(CodePacker.Pack(run.Model));
            run = OwnCode.Initialise(code, run, () => SiteShape.Of(run, cluster), Console.Error);
            return WithCode(run, code.Archive!, isRequired: false);
        }
        catch (MalformedInputException error) when (run.Model.Files is [])
        {
            ErrorLine.Warn([$"the code is not sent, so only sites that have installed it can take part. {error.Message}"]);
            return run;
        }
    }

    private FederationOptions WithCode(FederationOptions run, CodeArchive archive, bool isRequired)
    {
        OwnCode.List(run.Model, archive, Console.Error);
        cluster.Ask(client => client.KeepCodeAsync(archive.Digest, archive.Bytes));
        RunCode named = run.Model.Code! with { Archive = $"{archive.Digest}", IsRequired = isRequired };

        // The digest of installed code does not cover further files, so no installed copy may stand in for them.
        named = run.Model.Files is [] ? named : named with { Digest = named.Archive, IsRequired = true };
        return run with { Model = run.Model with { Code = named } };
    }

    private FederationOptions WithModel(FederationOptions run)
    {
        if (run.Model.From is { Digest: { } first } from)
        {
            cluster.Ask(client => client.KeepAsync(first, run.Study is null ? from.Open().Stored : EarlierTrees.BlobOf(from)));
        }

        return run;
    }

    /// <exception cref="MalformedInputException">The leader cannot pass code on.</exception>
    public static void RequireSupport(ClusterConnection cluster)
    {
        if (cluster.LeaderStatus() is { Protocol: null or < ProtocolVersion.CarriedCode } earlier)
        {
            throw new MalformedInputException($"seed node {earlier.Seed}", $"it runs an earlier release ({earlier.Software}), "
                + "which cannot pass code on to the sites. Upgrade the seed nodes, or install the code at each site and set "
                + "model.from (docs/TRAINERS.md).");
        }
    }
}
