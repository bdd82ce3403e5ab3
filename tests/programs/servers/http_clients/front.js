// As front.py.
const [host, habit] = process.argv.slice(2);
require("node:http").createServer(async (request, response) => {
  const {traceparent} = request.headers;
  const headers = traceparent && habit === "passes" ? {traceparent} : {};
  const answer = await fetch(`http://${host}:8080${request.url}`, {headers});
  response.writeHead(answer.status).end(await answer.text());
}).listen(8080);
