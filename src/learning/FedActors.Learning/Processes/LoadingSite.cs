namespace FedActors.Learning.Processes;

/// <summary>What a training loop is told of a site whose data it loads.</summary>
/// <param name="Number">The site's number in its federation, from 0.</param>
/// <param name="Settings">The run's settings for the network, with the site's own.</param>
internal sealed record LoadingSite(int Number, string? Name, JsonElement Settings);
