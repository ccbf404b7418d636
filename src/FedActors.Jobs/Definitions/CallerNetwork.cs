namespace FedActors.Jobs;

/// <summary>A network or a training loop that is a class of the calling program.</summary>
internal abstract class CallerNetwork(Type type)
{
    /// <summary>Whether the class has its own training loop.</summary>
    public abstract bool HasLoop { get; }

    /// <summary>Whether the class can compute a loss without a label.</summary>
    public abstract bool Evaluates { get; }

    /// <summary>Whether the class loads a site's data itself.</summary>
    public abstract bool LoadsData { get; }

    public Type Type => type;

    /// <summary>A program that is published as one file has no such file, and can only train locally.</summary>
    public OwnNetwork Describe()
    {
        string file = type.Assembly.Location;
        string beside = Path.Combine(AppContext.BaseDirectory, $"{type.Assembly.GetName().Name}.dll");
        return new OwnNetwork(ModelKind.Module, file is "" ? beside : file, type.FullName);
    }

    /// <summary>Returns the trainer of one run in this process.</summary>
    public abstract CallerProgram CreateProgram(
        IReadOnlyList<Site> sites, int threads, UserFailure failure, MessageSink messages);
}
