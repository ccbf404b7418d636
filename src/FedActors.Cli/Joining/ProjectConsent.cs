using FedActors.Core.Projects;

namespace FedActors.Cli.Joining;

/// <summary>Shows a new site's steward the projects that wait for the site, and records those that they approve.</summary>
/// <param name="answers">The steward's terminal; null if nobody can be asked.</param>
internal sealed class ProjectConsent(SiteRecords site, string kit, TextReader? answers, TextWriter output)
{
    /// <param name="approved">The versions that the steward has read and approved in advance.</param>
    /// <exception cref="UsageException">One of those versions is not offered.</exception>
    public void Ask(IEnumerable<Project> projects, string[] approved)
    {
        bool IsApproved(Project project) => approved.Contains(RequestStatus.Shorten($"{project.Digest()}"));
        RequestStatus[] offered =
            [.. projects.Where(each => IsApproved(each) || site.Projects.NeedsDecision(each, DateTimeOffset.UtcNow))
                .Select(site.Offer)];
        foreach (RequestStatus request in offered)
        {
            RequestText.Lines(request).Prepend("").ToList().ForEach(line => output.WriteLine(Screen.Printable(line)));
            output.WriteLine(IsApproved(request.Project!) || Consents()
                ? RequestText.Title(site.Decide(request, Verdict.Approved, Environment.UserName, "on joining"))
                : $"Not approved. To approve it later: {CommandText.Of("site", "approve", request.ShortDigest, "--kit", kit)}");
        }

        if (approved.Except(offered.Select(request => request.ShortDigest)).FirstOrDefault() is { } unknown)
        {
            throw new UsageException($"--approve is {unknown}, but no project of this site has that version now. The kit is "
                + $"complete; {CommandText.Of("project", "list", "--kit", kit)} shows the current versions.");
        }
    }

    private bool Consents()
    {
        output.Write(answers is null ? "" : "Approve this project for this site? Type yes to approve: ");
        return RunControlCommands.IsYes(answers?.ReadLine());
    }
}
