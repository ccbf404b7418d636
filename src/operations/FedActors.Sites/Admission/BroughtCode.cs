using FedActors.Core.Projects;

namespace FedActors.Sites.Admission;

/// <summary>Code that a run has brought, verified and found runnable at this site. It may not be admitted yet.</summary>
internal sealed record BroughtCode(CodeArchive Archive, RequirementCheck Requirements)
{
    private const string NoExamplePrivacy = "training.example-privacy adds its noise inside the trainer, so the site cannot "
        + "vouch for it with code that a run brings. Use privacy.mechanism, or ask the site to install the code";

    private const string NoFiles = "code that loads its own data can use neither a named data set nor a project that lists "
        + "columns. Remove data.set or use another project, or let the code take its rows from the node";

    private const string NoProcess = "the site trains with its hosting program's own trainer, and cannot run the run's code";

    public static RunRefusal WithoutFiles { get; } = new(DeclineCause.Policy, NoFiles, NoFiles);

    public static RunRefusal OfHostedTrainer { get; } = new(DeclineCause.Code, NoProcess, NoProcess);

    /// <summary>Whether the run offers code that the site has not installed. Only the site's files decide this.</summary>
    public static bool IsNeeded(RunDescription? run, FederationOptions own) =>
        run is { Study: null, Method.Code.Archive: not null } && !own.DrawsUpdates
        && (own.Model.Kind != run.Method.Model.Kind || CodeReview.Refusal(run, own.Model) is not null);

    /// <summary>
    /// Replaces the site's own model by the run's kind. Nothing else comes from the run: the files come from the archive, and the
    /// interpreter and the sandbox from the site.
    /// </summary>
    /// <param name="mayReadFiles">Whether the rules, ledgers and log that govern the sandbox's files are the run's.</param>
    public static NodeOptions OptionsFor(RunDescription run, NodeOptions options, bool mayReadFiles)
    {
        FederationOptions own = options.Federation;
        var model = new ModelOptions { Kind = run.Method.Model.Kind, Trained = run.Method.Model.Trained ?? [] };
        bool loadsData = model.IsAdapted || (model.IsOfSiteCode && run.Method.Code!.LoadsData == true);
        return options with
        {
            Federation = own with
            {
                Model = model,
                Data = loadsData ? own.Data with { Source = DataSource.None } : own.Data,
                Trainer = own.Trainer with
                {
                    Sandbox = mayReadFiles ? own.Trainer.Sandbox : own.Trainer.Sandbox with { Files = [] },
                    SilenceMax = model.IsAdapted && own.Trainer.SilenceMax == new TrainerOptions().SilenceMax
                        ? AdaptedClients.SilenceMax : own.Trainer.SilenceMax,
                },
            },
        };
    }

    /// <summary>Makes the checks that precede the steward's. None of them executes or extracts the code.</summary>
    public static RunRefusal? Examine(RunDescription run, NodeOptions options, CodeFetch? fetch, out BroughtCode? code)
    {
        code = null;
        TrainerOptions trainer = options.Federation.Trainer;
        if (run.Protection.ExamplePrivacy is not null)
        {
            return new(DeclineCause.Policy, NoExamplePrivacy, NoExamplePrivacy);
        }

        if (trainer.Sandbox.Flaw() is { } flaw)
        {
            return new(DeclineCause.Policy, "it has no sandbox for the run's code; the site's log has the reason", flaw);
        }

        try
        {
            if (run.Method.Code!.ArchiveDigest is not { } digest || !options.Federation.Model.IsKnownToSites
                || fetch?.Get(digest) is not { } archive || archive.Entry.Kind != run.Method.Model.Kind)
            {
                return Invalid("its digest or its kind of model does not fit the run");
            }

            string[] pythons = [trainer.Interpreter, .. options.PythonEnvironments];
            code = new(archive, fetch.Check(archive, pythons, options.Rules.AcceptsOtherVersions));
            return code.Requirements.IsMet ? null : Lacking(code.Requirements);
        }
        catch (MalformedInputException error)
        {
            return Invalid(error.Message.TrimEnd('.'));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new(DeclineCause.Unavailable, "it could not fetch the run's code yet; the site's log has the reason",
                $"its code could not be fetched: {error.Message.TrimEnd('.')}");
        }
    }

    public CodeRequest RequestFor(NodeOptions options, CodeSigner? signer, bool runNeedsApproval) => new($"{Archive.Digest}")
    {
        Entry = Archive.Entry.File, Signer = signer, Requirements = Requirements.Declared, Python = Requirements.Python,
        Sandbox = options.Federation.Trainer.Sandbox.Summary, Readable = options.Federation.Trainer.Sandbox.Files,
        RunNeedsApproval = runNeedsApproval, OtherVersions = Requirements.OtherVersions is [] ? null : Requirements.OtherVersions,
        GetsSiteSettings = options.Federation.Trainer is not { Settings: ModelOptions.NoSettings, Arguments: [] },
    };

    private static RunRefusal Invalid(string why) => new(DeclineCause.Misfit,
        "the archive of the run's code is invalid; the site's log has the reason", SafeText.Line($"its code is refused: {why}"));

    private static RunRefusal Lacking(RequirementCheck check)
    {
        string accept = check.OtherVersions is [] ? ""
            : ". To train with the installed versions, the site sets node.policy.other-versions = true";
        return new(
            DeclineCause.Misfit,
            SafeText.Line($"its Python environments lack {ShownText.Shorten(string.Join(", ", check.Missing), 500)}{accept}"),
            SafeText.Line($"no environment meets its code's requirements: {string.Join("; ", check.Details)}. Install what is "
                + $"missing, or add an interpreter to node.python-environments{accept}"));
    }
}
