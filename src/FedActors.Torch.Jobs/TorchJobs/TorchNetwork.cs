namespace FedActors.TorchJobs;

/// <summary>A user's module or training loop, which a local run calls in this process.</summary>
internal sealed class TorchNetwork : CallerNetwork
{
    private readonly TorchTrainer? _loop;

    public TorchNetwork(Type type)
        : base(type)
    {
        if (!UserModule.IsTrainable(type))
        {
            throw new InvalidJobException([$"{type.Name} must derive from TorchTrainer<TModule> or Module<Tensor, Tensor>."]);
        }

        try
        {
            _loop = UserModule.CreateLoop(type);
        }
        catch (ArgumentException error)
        {
            throw new InvalidJobException([error.Message], error.InnerException);
        }
    }

    public override bool HasLoop => _loop is not null;

    public override bool Evaluates => _loop is { Evaluates: true };

    public override bool LoadsData => _loop?.LoadsData ?? Type.IsAssignableTo(typeof(ICustomData));

    public override CallerProgram CreateProgram(IReadOnlyList<Site> sites, int threads, UserFailure failure, MessageSink messages)
    {
        OwnExamples[] given =
            [.. sites.Select(site => site.Content).OfType<SiteContent.Tensors>().Select(each => (OwnExamples)each.Examples)];
        NetworkTrainer Create(string device) => new(NetworkSource.Of(() => Type), device)
        {
            GivenSites = given is [] ? null : given,
            SiteNames = [.. sites.Select(site => site.Name)],
            Warned = messages.Warn,
            OwnsProcess = false,
        };
        return new CallerProgram(Create, () => new TorchTurn(threads), error => failure.Report(FindCause(error)))
        {
            TaskFailed = (site, error) =>
                failure.ReportTask(sites.ElementAtOrDefault(site)?.Name ?? TrainerProcesses.NameSite(site), FindCause(error)),
        };
    }

    /// <summary>Removes the wrappers with which the trainer words an error for a parent process.</summary>
    private static Exception FindCause(Exception error)
    {
        if (error is TrainerException { Cause: { } cause })
        {
            return FindCause(cause);
        }

        bool isOfTrainer = error.TargetSite?.DeclaringType?.Assembly == typeof(TorchTrainer).Assembly;
        if (isOfTrainer && error.InnerException is { } inner)
        {
            return FindCause(inner);
        }

        return isOfTrainer || error is TrainerException or ShareableException
            ? new RunFailedException(error.Message, error)
            : error;
    }
}
