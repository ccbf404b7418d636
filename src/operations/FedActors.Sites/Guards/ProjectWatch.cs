using FedActors.Core.Projects;

namespace FedActors.Sites.Guards;

/// <summary>Brings new projects to the site's steward before their first run.</summary>
internal sealed class ProjectWatch(SiteServices node)
{
    private readonly HashSet<Sha256Digest> _offered = [];
    private int? _fetched;

    /// <param name="version">The latest <see cref="ConcurrentRunList.ProjectsVersion"/>.</param>
    public async Task RefreshAsync(int? version, CancellationToken closing)
    {
        if (version is null || version == _fetched)
        {
            return;
        }

        try
        {
            foreach (Project project in await node.Exit.ProjectsAsync(closing))
            {
                Offer(project);
            }

            _fetched = version;
        }
        catch (Exception error)
        {
            // The default address reports an outage.
            node.Log.Event(error is NoSeedException or OperationCanceledException ? LogLevel.Debug : LogLevel.Warning, "project",
                $"the projects could not be fetched, and the node will try again: {error.Message}");
        }
    }

    private void Offer(Project project)
    {
        if (!_offered.Contains(project.Digest()) && node.Site.Projects.NeedsDecision(project, node.Site.Time.GetUtcNow()))
        {
            node.Site.Projects.Offer(project);
            _offered.Add(project.Digest());
            node.Log.Event(LogLevel.Information, "project", SafeText.Line($"project {project.Name} is waiting for approval at "
                + $"this site: `fedactors site pending --kit {Path.GetFullPath(node.Options.Kit)}` shows it"));
        }
    }
}
