using FedActors.Hosting;

var builder = WebApplication.CreateBuilder(args);
// Uses the kit named in appsettings.json. If the node fails or is revoked, /healthz says so, and this program keeps running.
builder.Services.AddFedActorsNode(node => node.KeepsHostRunning = true);

var app = builder.Build();
app.MapFedActorsPage("/").AllowAnonymous();      // use RequireAuthorization() if other machines can reach this program
app.MapHealthChecks("/healthz");
app.Run();
