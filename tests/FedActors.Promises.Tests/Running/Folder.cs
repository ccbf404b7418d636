namespace FedActors.Promises.Tests.Running;

/// <summary>A federation that <c>init</c> has made of the sites' files.</summary>
/// <param name="Warnings">What <c>init</c> has told the person who holds the files.</param>
internal sealed record Folder(string Path, string Warnings)
{
    public const string RunName = "first";

    /// <param name="options">Further options of <c>init</c>.</param>
    /// <exception cref="BrokenPromiseException"><c>init</c> refuses the files.</exception>
    public static Folder Create(Kind kind, Problem problem, IEnumerable<SiteRows> sites, params string[] options)
    {
        string path = Scratch.CreatePath(RunName);
        IEnumerable<string> files = sites.Select(site => $"{site.Name}={Scratch.Write(problem, site.Rows, site.Name)}");
        string[] person = problem.HasGroups ? ["--set", $"data.csv.group={nameof(Row.Pseudonym)}"] : [];

        // The amounts of different specialties can lie as far apart as different units.
        bool areUnlike = problem is { HasSpecialties: true, Target: Target.Number };
        string[] answer = areUnlike ? ["--set", $"data.csv.confirmed-units+={problem.Label}"] : [];
        Command init =
            Command.Run(["init", "--to", path, .. files, .. kind.ListOptions(problem), .. person, .. answer, .. options]);
        return new Folder(path, init.RequireSuccess(Reason.Refused).Errors);
    }
}
